// A small configuration of the test's own: what its table makes of it.
#include "config/table.hpp"

#include <gmock/gmock.h>

#include "config/document.hpp"
#include "config/reference.hpp"

namespace dwcp::config {

using testing::HasSubstr;
using namespace std::chrono_literals;

enum class Colour { red, green };
template <>
struct Choices<Colour> {
  static constexpr std::array<std::string_view, 2> names{"red", "green"};
};

struct Motor {
  Duration spin = 5s;
  unsigned turns = 3, copy_of_turns = 3;
};
struct Paint {
  Colour colour = Colour::red;
};
struct Dent {
  std::string where;
};
struct Toy {
  std::string name;
  Motor motor;
  std::optional<Bytes> weight;
  std::variant<Paint, Dent> done;
  std::vector<std::string> owners;
};

DWCP_TABLE(Motor) {
  static const auto table = ObjectTable<Motor>("motor", "What moves it.", Motor{7s, 3, 3})
                                .optional("spin", &Motor::spin, "How long.")
                                .optional("turns", &Motor::turns, "How many.", Range{1, 10})
                                .afterwards([](Motor& motor) { motor.copy_of_turns = motor.turns; });
  return table;
}
DWCP_TABLE(Paint) {
  static const auto table =
      ObjectTable<Paint>("paint", "A colour.").optional("colour", &Paint::colour, "Which.").shorthand("colour");
  return table;
}
DWCP_TABLE(Dent) {
  static const auto table =
      ObjectTable<Dent>("dent", "A mark.").required("where", &Dent::where, "Its place.", StandsFor{"place"});
  return table;
}
DWCP_TABLE(Toy) {
  static const auto table =
      ObjectTable<Toy>("toy", "A thing.")
          .required("name", &Toy::name, "Its name.")
          .all_of(&Toy::motor)
          .optional("weight", &Toy::weight, "Its weight.")
          .optional("owners", &Toy::owners, "Whose.", StandsFor{"person"})
          .one_of(&Toy::done, Case<Paint>{"paint", "It is painted."}, Case<Dent>{"dent", "It is dented."});
  return table;
}

namespace {

const ObjectTable<Toy>& toys() { return table_of<Toy>(); }
Toy toy(const std::string& yaml) {
  const Document document = parse_document(yaml, "toy.yaml").value();
  EXPECT_TRUE(problems_of(document, toys().shape()).empty());
  return toys().read(document.root);
}

TEST(Table, WhatIsNotSaidIsAsTheTableOfThePartHasIt) {
  const Toy plain = toy("name: bear\npaint: {}\n");
  EXPECT_EQ(plain.motor.spin, 7s);
  EXPECT_FALSE(plain.weight);
  EXPECT_EQ(std::get<Paint>(plain.done).colour, Colour::red);
}

TEST(Table, KeysOfAPartStandBesideTheOthers) {
  const Toy bear = toy("name: bear\nturns: 9\nweight: 2kB\ndent: {where: ear}\nowners: [ann]\n");
  EXPECT_EQ(bear.motor.turns, 9u);
  EXPECT_EQ(bear.motor.copy_of_turns, 9u);  // what follows from it
  EXPECT_EQ(bear.weight, Bytes(2000));
  EXPECT_EQ(std::get<Dent>(bear.done).where, "ear");
  EXPECT_EQ(std::get<Paint>(toy("name: b\npaint: green\n").done).colour, Colour::green);
}

TEST(Table, ExactlyOneOfTheKindsIsThere) {
  for (const char* wrong : {"name: a\n", "name: a\npaint: red\ndent: {where: ear}\n"}) {
    const auto problems = problems_of(parse_document(wrong, "toy.yaml").value(), toys().shape());
    ASSERT_EQ(problems.size(), 1u);
    EXPECT_THAT(problems[0].text, HasSubstr("expected exactly one of paint, dent"));
  }
}

// What is written reads back as the same, and says no more than is needed.
TEST(Table, WritesWhatIsNotAsUsual) {
  for (const char* text :
       {R"({"name": "bear", "paint": {}})",
        R"({"name": "bear", "dent": {"where": "ear"}, "spin": "1234567ns", "owners": ["ann", "bob"]})",
        R"({"name": "", "paint": {"colour": "green"}, "weight": "3KiB"})"}) {
    const Json document = Json::parse(text);
    Json written;
    toys().write(toys().read(document), written);
    EXPECT_EQ(written, document);
  }
}

TEST(Table, WhatNamesStandForIsFoundWhereverTheyAre) {
  const Json document = Json::parse(R"({"name": "bear", "dent": {"where": "ear"}, "owners": ["ann", "bob"]})");
  std::vector<std::string> found;
  walk(document, toys().shape(), [&](const std::string& pointer, const Json& value, const Shape& shape) {
    if (!shape.stands_for.empty())
      found.push_back(shape.stands_for + " " + value.get<std::string>() + " at " + pointer);
  });
  EXPECT_THAT(found,
              testing::ElementsAre("person ann at /owners/0", "person bob at /owners/1", "place ear at /dent/where"));
}

TEST(Table, ShortFormsAreWrittenOut) {
  EXPECT_EQ(written_out(Json::parse(R"({"name": "bear", "paint": "green"})"), toys().shape()),
            Json::parse(R"({"name": "bear", "paint": {"colour": "green"}})"));
}

TEST(Table, IsExplained) {
  const std::string text = reference_sections(toys().shape());
  EXPECT_THAT(text, HasSubstr("| `spin` | duration, `40ms` | `7s` | How long. |"));
  EXPECT_THAT(text, HasSubstr("| `turns` | integer, 1 to 10 | `3` | How many. |"));
  EXPECT_THAT(text, HasSubstr("Exactly one of `paint`, `dent` is required."));
}

}  // namespace
}  // namespace dwcp::config
