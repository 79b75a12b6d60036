#include "engine/base/error.hpp"

#include <array>

namespace dwcp {
namespace {

// Boost takes categories with one ID for the same, so a code of a kind equals its released code.
constexpr std::uint64_t category_id = 0xd3c9'5a71'0e48'b26f;

class KindCategory final : public boost::system::error_category {
 public:
  constexpr KindCategory(std::string_view kind_name, Errc released, const char* text) noexcept
      : error_category(category_id), kind(kind_name), code(released), text_(text) {}
  const char* name() const noexcept override { return "dwcp"; }
  std::string message(int /*number*/) const override { return text_; }

  const std::string_view kind;
  const Errc code;

 private:
  const char* text_;
};

const auto& kind_categories() {
  static const std::array categories{
#define DWCP_ERROR_KIND(name, code, text) KindCategory(#name, Errc::code, text),
#include "engine/base/error_kinds.def"
#undef DWCP_ERROR_KIND
  };
  return categories;
}

class Category final : public boost::system::error_category {
 public:
  constexpr Category() noexcept : error_category(category_id) {}
  const char* name() const noexcept override { return "dwcp"; }
  std::string message(int number) const override {
    switch (static_cast<Errc>(number)) {
#define DWCP_ERROR(name, num, text) \
  case Errc::name:                  \
    return text;
#include "engine/base/error_table.def"
#undef DWCP_ERROR
    }
    return "unknown error " + std::to_string(number);
  }
};

}  // namespace

const boost::system::error_category& error_category() {
  static const Category category;
  return category;
}

ErrorCode code_of(ErrorKind kind) {
  const KindCategory& category = kind_categories().at(static_cast<std::size_t>(kind));
  return {static_cast<int>(category.code), category};
}

std::string_view kind_of(const ErrorCode& code) {
  for (const KindCategory& category : kind_categories())
    if (&code.category() == &category) return category.kind;
  return {};
}

ErrorCode code_of(int number, std::string_view kind) {
  for (const KindCategory& category : kind_categories())
    if (category.kind == kind && static_cast<int>(category.code) == number) return {number, category};
  return {number, error_category()};
}

std::string Failure::message() const { return detail.empty() ? code.message() : code.message() + ": " + detail; }

void throw_exception_from_error(const Failure& f, const boost::source_location&) { throw Error(f); }

}  // namespace dwcp
