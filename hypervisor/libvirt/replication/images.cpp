#include "hypervisor/libvirt/replication/images.hpp"

#include <fcntl.h>

#include <nlohmann/json.hpp>
#include <thread>

#include "hypervisor/libvirt/host/as_owner.hpp"
#include "hypervisor/libvirt/host/host_files.hpp"
#include "hypervisor/libvirt/host/image_header.hpp"

namespace dwcp::libvirt::replicas {
namespace {

// qemu-img's PBKDF benchmark fails at once, and at random, where the kernel accounts CPU time in coarse ticks.
constexpr int benchmark_attempts_max = 100;
constexpr auto connect_interval = std::chrono::milliseconds(5);
constexpr int connect_attempts_max = 6000;
constexpr auto network_silence_max = std::chrono::seconds(10);
constexpr std::uint64_t cluster_size_max = MiB(2).value;

nlohmann::json layer_options(const Image& image, std::vector<std::string>& passphrases) {
  if (!image.network.empty()) {
    passphrases.push_back(image.passphrase);
    return {{"driver", "raw"}, {"file", nlohmann::json::parse(image.network)}};
  }
  nlohmann::json options{
      {"driver", image.format},
      {"file",
       {{"driver", fs::is_block_file(image.path) ? "host_device" : "file"}, {"filename", image.path.string()}}}};
  if (image.backing && image.format == "qcow2")
    options["backing"] = image.backing->path.empty() ? nlohmann::json() : layer_options(*image.backing, passphrases);
  if (image.passphrase.empty()) return options;
  const std::string key = "key" + std::to_string(passphrases.size());
  passphrases.push_back(image.passphrase);
  if (image.format == "raw")
    options.update({{"driver", "luks"}, {"key-secret", key}});
  else
    options["encrypt"] = {{"format", "luks"}, {"key-secret", key}};
  return options;
}

std::string image_argument(const Image& image, std::vector<std::string>& passphrases, bool unlocked = false) {
  nlohmann::json options = layer_options(image, passphrases);
  if (unlocked) options["force-share"] = true;
  return "json:" + options.dump();
}

// For the first file of the chain that needs one.
std::vector<std::string> launcher_for(const Image& image, int access) {
  if (!image.network.empty() || image.path.empty()) return {};
  std::vector<std::string> launcher = owner_launcher(image.path, access);
  if (!launcher.empty() || image.format != "qcow2") return launcher;
  if (image.backing) return launcher_for(*image.backing, R_OK);
  for (const fs::path& file : files_beneath(image.path))
    if (launcher.empty()) launcher = owner_launcher(file, R_OK);
  return launcher;
}

// An image that another process has locked is not a damaged one.
void throw_server_error(Tool& server) {
  try {
    server.wait();
  } catch (const Error& error) {
    if (!error.detail().contains("Is another process using the image")) throw;
    throw Error(Errc::refused, error.detail());
  }
}

}  // namespace

void create_image(const Context& context, const Image& image, Bytes size) {
  std::vector<std::string> command{"qemu-img", "create", "-q", "-f", image.format};
  if (!image.passphrase.empty()) command.insert(command.end(), {"-o", "encrypt.format=luks,encrypt.key-secret=key0"});
  // A random passphrase needs no stretching, which would stall QEMU whenever it opens a scratch file.
  if (image.passphrase == context.keys.temporary_passphrase()) command.back() += ",encrypt.iter-time=1";
  if (image.backing) command.insert(command.end(), {"-u", "-b", image.backing->path, "-F", image.backing->format});
  command.insert(command.end(), {image.path, std::to_string(size.value)});
  for (int attempt = 1;; ++attempt) {
    const Descriptor private_file(image.path, O_WRONLY | O_CREAT | O_EXCL);
    try {
      Tool(command, {image.passphrase}, owner_launcher(image.path, W_OK)).wait();
      return;
    } catch (const Error& error) {
      remove_file(image.path);
      if (attempt == benchmark_attempts_max || !error.detail().contains("CPU usage")) throw;
    }
  }
}

void copy_image(const Image& from, const Image& to) {
  std::vector<std::string> passphrases;
  const std::string source = image_argument(from, passphrases), target = image_argument(to, passphrases);
  std::vector<std::string> launcher = launcher_for(to, W_OK);
  if (launcher.empty()) launcher = launcher_for(from, R_OK);
  Tool({"qemu-img", "convert", "-n", "--target-is-zero", "-O", to.format, source, target}, passphrases, launcher)
      .wait();
}

OpenImage::OpenImage(const Context& context, const Image& image, Mode mode) : path_(image.path) {
  make_directory(context.sockets(), 0700);
  const fs::path socket = fs::absolute(context.sockets()) / random_hex(8);
  std::vector<std::string> passphrases;
  std::vector<std::string> command{"qemu-nbd", "--socket", socket,
                                   mode == Mode::read_direct ? "--cache=none" : "--cache=writeback",
                                   mode == Mode::write ? "--discard=unmap" : "--read-only"};
  if (mode == Mode::read_direct && image.network.empty()) command.emplace_back("--aio=native");
  command.push_back(image_argument(image, passphrases, mode != Mode::write));
  server_ = std::make_unique<Tool>(command, passphrases, launcher_for(image, mode == Mode::write ? W_OK : R_OK));
  NbdClient::Export from{socket, image.path.string()};
  if (!image.network.empty()) from.silence_max = network_silence_max;
  for (int attempt = 1; !client_; ++attempt) {
    std::this_thread::sleep_for(connect_interval);
    try {
      client_ = std::make_unique<NbdClient>(from);
    } catch (const Error& error) {
      // qemu-nbd listens before it opens the image, which can hang.
      const bool is_silent = error.detail().ends_with(std::generic_category().message(ETIMEDOUT));
      if (!is_silent && !server_->has_exited() && attempt < connect_attempts_max) continue;
      remove_file(socket);
      if (server_->has_exited()) throw_server_error(*server_);
      throw;
    }
  }
  remove_file(socket);
}

void OpenImage::close() {
  client_->disconnect();
  if (const auto server = std::exchange(server_, nullptr)) server->wait();
}

void OpenImage::release() {
  constexpr auto exit_time_max = std::chrono::seconds(2);
  client_->disconnect();
  for (auto polls = exit_time_max / connect_interval; polls > 0 && !server_->has_exited(); --polls)
    std::this_thread::sleep_for(connect_interval);
  server_.reset();
}

std::shared_ptr<OpenImage> open_with_size(const Context& context, const Image& image, Bytes size) {
  auto open = std::make_shared<OpenImage>(context, image, OpenImage::Mode::write);
  const Bytes present = open->client().size();
  if (present == size) return open;
  // qcow2 keeps the tail of its last cluster, which would reappear if the image grew again.
  if (present > size) open->client().write({{{size.value, std::min((present - size).value, cluster_size_max)}, {}}});
  open->close();
  std::vector<std::string> passphrases;
  const std::string argument = image_argument(image, passphrases);
  Tool({"qemu-img", "resize", "-q", "--shrink", argument, std::to_string(size.value)}, passphrases,
       launcher_for(image, W_OK))
      .wait();
  sync_path(image.path);
  return std::make_shared<OpenImage>(context, image, OpenImage::Mode::write);
}

Task<ExtentPage> list_extents(Context& context, std::shared_ptr<NbdClient> client, std::uint64_t offset) {
  const auto page = std::make_shared<ExtentPage>();
  const std::function<void()> job = [=] { *page = client->extents(offset); };
  co_await context.with_disks(job);
  co_return std::move(*page);
}

Task<void> ImageSet::read(std::size_t disk, std::vector<Extent> extents, std::shared_ptr<ByteVector> into) {
  return context_.with_disks([image = images_.at(disk), extents, into] { image->client().read(extents, *into); });
}

Task<ExtentPage> ImageSet::allocated(std::size_t disk, std::uint64_t offset) {
  const std::shared_ptr<NbdClient> client(images_.at(disk), &images_.at(disk)->client());
  return list_extents(context_, client, offset);
}

Task<void> ImageSet::write(std::size_t disk, std::vector<DiskWrite> writes) {
  return context_.with_disks([image = images_.at(disk), writes, reserve = context_.reserve] {
    Bytes total{0};
    for (const DiskWrite& one : writes) total += Bytes(one.data.size());
    // Spools stop earlier, so that a round that has been committed can still be applied.
    reserve.require(image->path().parent_path(), total, SpaceReserve::Keep::half);
    image->client().write(writes);
  });
}

Task<void> ImageSet::flush() {
  return context_.with_disks([images = images_] {
    for (const auto& image : images) {
      image->client().flush();
      if (!is_occupied(image->path())) throw_io_error(image->path(), ENOENT);  // qemu-nbd does not notice a deletion
      sync_path(image->path());  // its fdatasync() leaves out the modification time, which the stamp relies on
    }
  });
}

Task<void> ImageSet::close() {
  return context_.with_disks([images = images_] {
    for (const auto& image : images) image->close();
  });
}

}  // namespace dwcp::libvirt::replicas
