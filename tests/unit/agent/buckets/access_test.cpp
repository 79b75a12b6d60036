// Requests are only built here, never sent.
#include <gmock/gmock.h>

#include "agent/buckets/dialect.hpp"
#include "tests/unit/agent/buckets/fake_environment.hpp"

namespace dwcp::agent::buckets {
namespace {

using testing::HasSubstr;

class BucketAccess : public testing::Test {
 protected:
  HttpRequest download(const Configured& bucket = configured()) const {
    return make_request(resolve_access(bucket, environment), {"GET", "k"});
  }
  std::string error_of(const Configured& bucket = configured()) const {
    try {
      download(bucket);
    } catch (const Error& error) {
      return error.detail();
    }
    return "no error";
  }
  void set_key() { environment.set.insert({{"AWS_ACCESS_KEY_ID", "id"}, {"AWS_SECRET_ACCESS_KEY", "secret"}}); }

  FakeEnvironment environment;
  const std::string key_lines = "aws_access_key_id = filed\naws_secret_access_key = s\n";
};

TEST_F(BucketAccess, TheRegionComesFromTheMostSpecificSetting) {
  set_key();
  EXPECT_EQ(download().signature, "aws:amz:us-east-1:s3");
  environment.files["/home/.aws/config"] = "[default]\nregion = from-config\n";
  EXPECT_EQ(download().signature, "aws:amz:from-config:s3");
  environment.set["AWS_DEFAULT_REGION"] = "from-default";
  EXPECT_EQ(download().signature, "aws:amz:from-default:s3");
  environment.set["AWS_REGION"] = "from-variable";
  environment.files["/f"] = key_lines;
  Configured bucket = configured("s3://box", "/f");
  EXPECT_EQ(download(bucket).signature, "aws:amz:from-variable:s3");
  environment.files["/f"] += "region = from-file\n";
  EXPECT_EQ(download(bucket).signature, "aws:amz:from-file:s3");
  bucket.location.region = "configured";
  EXPECT_EQ(download(bucket).signature, "aws:amz:configured:s3");
}

TEST_F(BucketAccess, TheRegionSelectsThePartitionAndCannotNameAnotherHost) {
  set_key();
  environment.set["AWS_REGION"] = "cn-north-1";
  EXPECT_EQ(download().url, "https://box.s3.cn-north-1.amazonaws.com.cn/k");
  environment.set["AWS_REGION"] = "eu-west-3";
  EXPECT_EQ(download(configured("s3://a.b")).url, "https://s3.eu-west-3.amazonaws.com/a.b/k");
  environment.set["AWS_REGION"] = "example.org/";
  EXPECT_THAT(error_of(), HasSubstr("AWS_REGION"));
}

TEST_F(BucketAccess, AProfileIsReadFromBothStandardFiles) {
  environment.set["AWS_PROFILE"] = "backup";
  environment.set["AWS_SESSION_TOKEN"] = "of-another-key";
  environment.files["/home/.aws/credentials"] = "[default]\naws_access_key_id = no\n[backup]\n" + key_lines;
  environment.files["/home/.aws/config"] =
      "[profile backup]\nservices = own\ns3 =\n  addressing_style = virtual\nca_bundle = /ca.pem\n"
      "[services own]\ndynamodb =\n  endpoint_url = https://no.test\ns3 =\n  endpoint_url = https://store.test/\n";
  const HttpRequest request = download();
  EXPECT_EQ(request.user, "filed");
  EXPECT_EQ(request.url, "https://box.store.test/k");
  EXPECT_EQ(request.authorities, "/ca.pem");
  EXPECT_FALSE(request.headers.contains("x-amz-security-token"));
  set_key();
  EXPECT_EQ(download().user, "id");
}

TEST_F(BucketAccess, AMissingProfileIsNotReplacedByAnother) {
  environment.set["AWS_PROFILE"] = "typo";
  environment.files["/home/.aws/credentials"] = "[default]\n" + key_lines;
  EXPECT_THAT(error_of(), HasSubstr("[typo]"));
  environment.files["/f"] = "[default]\n" + key_lines + "[other]\n" + key_lines;
  EXPECT_THAT(error_of(configured("s3://box", "/f")), HasSubstr("[typo]"));
}

TEST_F(BucketAccess, AVariableDoesNotRedirectTheCredentialsOfAFile) {
  set_key();
  environment.set["AWS_ENDPOINT_URL"] = "https://store.test";
  environment.files["/f"] = key_lines;
  EXPECT_EQ(download().url, "https://store.test/box/k");
  EXPECT_THAT(download(configured("s3://box", "/f")).url, HasSubstr(".amazonaws.com/"));
  EXPECT_EQ(download(configured("s3://box", "", "https://own.test")).url, "https://own.test/box/k");
}

TEST_F(BucketAccess, ARoleIsExplained) {
  environment.files["/home/.aws/config"] = "[default]\nrole_arn = arn:aws:iam::1:role/backup\n";
  EXPECT_THAT(error_of(), HasSubstr("export-credentials"));
}

TEST_F(BucketAccess, AConnectionStringHasAccountKeyAndCloud) {
  environment.set["AZURE_STORAGE_CONNECTION_STRING"] =
      "DefaultEndpointsProtocol=https;AccountName=own;AccountKey=a2V5cw==;EndpointSuffix=cloud.test";
  const HttpRequest request = download(configured("az://box"));
  EXPECT_EQ(request.url, "https://own.blob.cloud.test/box/k");
  EXPECT_THAT(request.headers.at("authorization"), testing::StartsWith("SharedKey own:"));
  environment.set["AZURE_STORAGE_CONNECTION_STRING"] =
      "BlobEndpoint=https://own.test/;SharedAccessSignature=sv=1&sig=x";
  EXPECT_EQ(download(configured("az://box")).url, "https://own.test/box/k?sv=1&sig=x");
}

TEST_F(BucketAccess, EachProvidersUploadHasAChecksum) {
  environment.files["/f"] =
      key_lines + "GS_ACCESS_KEY_ID=a\nGS_SECRET_ACCESS_KEY=b\nAZURE_STORAGE_ACCOUNT=c\nAZURE_STORAGE_KEY=a2V5\n";
  for (const char* url : {"s3://box", "gs://box", "az://box"}) {
    const Operation upload{"PUT", "k", Slice::copy_of(as_bytes("abc"))};
    // The digest of RFC 1321's test suite.
    EXPECT_EQ(make_request(resolve_access(configured(url, "/f"), environment), upload).headers["content-md5"],
              "kAFQmDzST7DWlj99KOF/cg==")
        << url;
  }
}

TEST(BucketCredentials, LinesAreReadAsShellsAndEditorsWriteThem) {
  for (const char* text :
       {"A=b/+=", "\357\273\277a = b/+=\r\n", "export A='b/+=' # note", "SET A=b/+=", "$Env:A=\"b/+=\"",
        "[ only ] # note\nA=b/+= ; note", "B=\n  A=b/+=", "[x]\nA=no\n[default]\nA=b/+="})
    EXPECT_EQ(parse_credentials(text, "file").value().find("A"), "b/+=") << text;
}

TEST(BucketCredentials, AnErrorNamesTheLineAndNoSecret) {
  for (const char* text : {"\nAKIA,hidden", "\n\"SessionToken\": \"hidden==\","}) {
    const Failure failure = parse_credentials(text, "file").error();
    EXPECT_THAT(failure.detail, testing::AllOf(HasSubstr("file:2"), testing::Not(HasSubstr("hidden"))));
  }
}

}  // namespace
}  // namespace dwcp::agent::buckets
