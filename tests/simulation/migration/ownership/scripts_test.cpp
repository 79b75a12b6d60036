// Plays each file of scripts/, and holds what happens against what stands there (README.md).
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "tests/paths.hpp"
#include "tests/simulation/migration/ownership/theatre.hpp"
#include "tests/snapshot.hpp"

namespace dwcp::migration::test {
namespace {

const std::filesystem::path scripts_folder = source_path("tests/simulation/migration/ownership/scripts");

struct Scene {
  std::string heading;
  std::vector<std::string> commands = {};
  std::string text = {};  // all of it, as it stands in the file
};

std::vector<std::string> script_names() {
  std::set<std::string> names;
  for (const auto& file : std::filesystem::directory_iterator(scripts_folder)) names.insert(file.path().stem());
  return {names.begin(), names.end()};
}

std::vector<Scene> scenes_of(const std::string& script) {
  std::vector<Scene> scenes;
  std::ifstream in(scripts_folder / (script + ".txt"));
  for (std::string line; std::getline(in, line);) {
    if (line.starts_with("# ")) scenes.push_back({line});
    if (line.empty() || scenes.empty()) continue;
    if (line.starts_with("> ")) scenes.back().commands.push_back(line.substr(2));
    scenes.back().text += line + "\n";
  }
  return scenes;
}

const Scene& scene_labelled(const std::string& label) {
  static const std::vector<Scene> all = [] {
    std::vector<Scene> scenes;
    for (const std::string& script : script_names())
      for (Scene& scene : scenes_of(script)) scenes.push_back(std::move(scene));
    return scenes;
  }();
  for (const Scene& scene : all)
    if (scene.heading.ends_with("[" + label + "]")) return scene;
  throw Error(Errc::bad_value, "no scene has the label '" + label + "'");
}

std::string perform(Theatre& theatre, const Scene& scene) {
  std::string text;
  for (const std::string& line : scene.commands) {
    text += "> " + line + "\n";
    try {
      std::istringstream commands(line);
      for (std::string one; std::getline(commands, one, ';');)
        if (const Command command(one); command.word(0) == "after")
          perform(theatre, scene_labelled(command.word(1)));
        else
          text += theatre.play(one);
    } catch (const std::exception& error) {
      ADD_FAILURE() << scene.heading << "\n> " << line << "\n" << error.what();
    }
  }
  return text;
}

class Scripts : public ::testing::TestWithParam<std::string> {};
INSTANTIATE_TEST_SUITE_P(Of, Scripts, ::testing::ValuesIn(script_names()), [](const auto& test) { return test.param; });

TEST_P(Scripts, HappenAsTheyAreWritten) {
  const std::vector<Scene> scenes = scenes_of(GetParam());
  ASSERT_FALSE(scenes.empty());
  std::string all;
  for (const Scene& scene : scenes) {
    Theatre theatre;
    std::string text = scene.heading + "\n" + perform(theatre, scene);
    text += theatre.summary() + "\n";
    if (!snapshot::is_updating()) {
      ASSERT_EQ(scene.text, text);
    }
    all += (all.empty() ? "" : "\n") + text;
  }
  EXPECT_SNAPSHOT_FILE("tests/simulation/migration/ownership/scripts/" + GetParam() + ".txt", all);
}

}  // namespace
}  // namespace dwcp::migration::test
