#include "engine/base/base64.hpp"

#include <gtest/gtest.h>

namespace dwcp {
namespace {

TEST(Base64, HasTheVectorsOfRfc4648) {
  const std::pair<std::string, std::string> vectors[] = {{"", ""},        {"f", "Zg=="},        {"fo", "Zm8="},
                                                         {"foo", "Zm9v"}, {"foob", "Zm9vYg=="}, {"\xfb\xff", "+/8="}};
  for (const auto& [plain, text] : vectors) {
    EXPECT_EQ(base64::encode(as_bytes(plain)), text);
    EXPECT_EQ(as_text(base64::decode(text).value()), plain);
  }
}

TEST(Base64, RefusesAllElse) {
  for (const char* text : {"Z", "Zg=", "Z===", "Zg==Zg==", "Zm9\n", "Zm-_", "====", "Zg=a"})
    EXPECT_FALSE(base64::decode(text)) << text;
}

}  // namespace
}  // namespace dwcp
