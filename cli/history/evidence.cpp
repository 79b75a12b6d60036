#include <unistd.h>

#include <fstream>
#include <iostream>

#include "agent/system.hpp"
#include "cli/history/requests.hpp"
#include "engine/base/printable.hpp"
#include "engine/evidence/bundle.hpp"
#include "reports/text.hpp"

namespace dwcp::cli {
namespace {

namespace fs = std::filesystem;

evidence::Files read_bundle(const fs::path& directory) {
  std::error_code error;
  const fs::directory_iterator entries(directory, error);
  if (error)
    throw Error(Errc::bad_value,
                "--verify " + directory.string() + ": " + error.message() + "; expected a bundle's directory");
  evidence::Files files;
  Bytes size{0};
  for (const fs::directory_entry& entry : entries) {
    const std::string name = entry.path().filename();
    if (name == ".DS_Store") continue;  // macOS adds it to any directory that is opened
    if (!entry.is_regular_file()) throw Error(Errc::untrusted, name + " is not a file of the bundle");
    size += Bytes(entry.file_size());
    if (size > evidence::bundle_size_max * 2) throw Error(Errc::untrusted, "the directory is larger than any bundle");
    std::ifstream file(entry.path(), std::ios::binary);
    if (!file) throw Error(Errc::storage_failed, entry.path().string() + " cannot be read; check its permissions");
    files[name].assign(std::istreambuf_iterator<char>(file), {});
  }
  return files;
}

void print_evidence(const evidence::Evidence& summary, const fs::path& directory) {
  constexpr std::size_t findings_shown = 20;
  const reports::Style style = reports::style_of(STDOUT_FILENO);
  const std::string signer = printable(summary.signer);
  const auto& findings = summary.findings;
  std::cout << "cluster " << printable(summary.cluster) << ", " << period_text(summary) << ", "
            << (signer.empty() ? "not signed" : "signed by " + signer) << '\n';
  for (std::size_t i = 0; i < std::min(findings.size(), findings_shown); ++i)
    std::cout << paint(style, reports::Ink::bad, "  ✗ " + printable(findings[i].item) + ": ")
              << printable(findings[i].text) << '\n';
  std::cout << findings.size() << (findings.size() == 1 ? " finding, " : " findings, ") << summary.gaps.size()
            << " gaps: " << printable((directory / "report.html").string()) << '\n';
}

ExitCode verify_evidence(const fs::path& directory, const EvidenceOptions& options) {
  const auto authorities = agent::native_system().read(options.ca);
  if (!authorities || !security::describe(*authorities))
    throw Error(Errc::bad_value,
                "--ca " + options.ca + " is not a readable certificate; expected the cluster's ca.pem");
  evidence::Evidence summary;
  try {
    summary = evidence::verify_bundle(read_bundle(directory), *authorities);
  } catch (const Error& error) {
    if (error.code() != Errc::untrusted) throw;
    if (options.json)
      JsonObject().set("valid", false).set("reason", error.detail()).print();
    else
      std::cout << "✗ not valid: " << printable(error.detail()) << '\n';
    return ExitCode::failed;
  }
  if (options.json) {
    JsonObject().set("valid", true).merge(fields::encode(summary)).erase("files").print();
  } else {
    std::cout << "✓ the signature and all files are valid\n";
    print_evidence(summary, directory);
  }
  return ExitCode::passed;
}

}  // namespace

ExitCode run_evidence(const EvidenceOptions& options) {
  if (options.verify) return verify_evidence(*options.verify, options);
  const fs::path directory = options.out;
  std::error_code error;
  if (directory.empty() ||
      (fs::exists(directory, error) && !(fs::is_directory(directory, error) && fs::is_empty(directory, error))))
    throw Error(Errc::bad_value, "--out '" + options.out + "' is not a new or empty directory; choose another one");
  const auto bundle = ApiClient(options.socket).ask(v1::get_evidence().where(period_of(options)));
  if (bundle.signer.empty() && !options.allow_unsigned)
    throw Error(ErrorKind::not_enabled,
                "this host has no certificate to sign with; remove security.plain_text, or pass --allow-unsigned");
  agent::System& system = agent::native_system();
  system.make_private_directory(directory);
  for (const evidence::EvidenceFile& file : bundle.files)
    system.write(directory / fs::path(file.name).filename(), file.content, false);
  if (options.json)
    JsonObject(bundle.json).erase("files").print();
  else
    print_evidence(bundle, directory);
  return bundle.findings.empty() ? ExitCode::passed : ExitCode::failed;
}

}  // namespace dwcp::cli
