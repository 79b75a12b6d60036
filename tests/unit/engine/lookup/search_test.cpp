// A search and a responder, with encoded messages between them.
#include "engine/lookup/search.hpp"

#include "engine/lookup/index_service.hpp"
#include "engine/lookup/responder.hpp"
#include "tests/unit/engine/lookup/memory_disk.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::lookup {
namespace {

class DiskLookupTest : public platform::native::NativeTest {
 protected:
  static constexpr std::size_t page_count = 100;

  // Indexes the disk, and runs `body` beside a responder.
  void respond(std::function<Task<void>()> body) {
    std::function<Task<void>(platform::Scope&)> all = [&](platform::Scope& scope) -> Task<void> {
      IndexService service(platform_, scope);
      for (IndexRequest request{true};; request.build = false) {
        const IndexStatus status = co_await service.handle(VmId("web"), "uuid", disk_, request);
        if (status.state == IndexState::ready) break;
        co_await platform::sleep_for(platform_, std::chrono::milliseconds(1));
      }
      disk_->reads.clear();
      responder_ = std::make_shared<Responder>(platform_, disk_, VmId("web"), "uuid");
      scope.spawn(Responder::run(responder_));
      std::vector<hde::PageIn> pages;
      for (std::size_t page = 0; page < page_count; ++page)
        pages.push_back({{0, PageIndex(page)}, Version(2), memory_page(page)});
      search_.emplace(std::move(pages), Version(1), table_);
      if (table_) {
        responder_->take(encode(Query{.id = 1, .is_located = true, .disks = {"only at the source", "vda"}}));
        co_await responder_->next();
      }
      co_await body();
      scope.cancel();
    };
    run([&] { return platform::in_scope(platform_, all); });
    responder_.reset();
  }

  Task<Search::Outcome> exchange(Query query, bool collides = false) {
    query.id = ++last_id_;
    responder_->take(encode(query));
    Resolution resolution = co_await responder_->next();
    if (collides) simulate_collision(query, resolution);
    for (const LocalPage& page : resolution.pages)
      applied_[page.address.index.value].assign(page.content.begin(), page.content.end());
    co_return search_->take(decode_answer(encode(resolution.answer)).value());
  }

  void index_at_source(std::size_t disk) {
    table_ = std::make_shared<BlockTable>(1000);
    for (std::size_t block = 0; block < 256; ++block) {
      const Edges edges = edges_of(disk_->block(block), 0);
      for (const Key key : {key_of(hash128(disk_->block(block))), short_edge(edges.head), short_edge(edges.tail)})
        table_->insert(Entries(1, Entry(key, location_of(disk, block))));
    }
  }

  MutableByteSpan memory_page(std::size_t page) { return std::span(memory_).subspan(page * block_size, block_size); }
  void cache_blocks() {
    for (std::size_t page = 0; page < page_count; ++page)
      std::ranges::copy(disk_->block(page * 37 % 256), memory_page(page).begin());
  }
  // The pool begins `shift` steps into the first page.
  void fill_pool(std::size_t shift) {
    const std::size_t split = shift * shift_step;
    std::ranges::copy(ByteSpan(disk_->bytes).subspan(block_size - split, memory_.size()), memory_.begin());
  }

  // Returns how many pages the source takes for held. The destination must hold exactly what the source assumes.
  std::size_t checked_holdings() {
    std::size_t count = 0;
    for (std::size_t page = 0; page < page_count; ++page) {
      const auto held = search_->held(page);
      if (!held) continue;
      ++count;
      EXPECT_TRUE(std::ranges::equal(applied_[page], held->base.empty() ? memory_page(page) : held->base)) << page;
      EXPECT_EQ(held->hash, hash128(applied_[page])) << page;
    }
    return count;
  }

  const std::shared_ptr<MemoryDisk> disk_ = std::make_shared<MemoryDisk>(platform_.storage(), 256);
  ByteVector memory_ = random_blocks(page_count, 2);
  std::map<std::size_t, ByteVector> applied_;
  std::shared_ptr<Responder> responder_;
  std::shared_ptr<BlockTable> table_;
  std::optional<Search> search_;
  std::uint64_t last_id_ = 10;
  const security::GmacKey key_{std::byte{7}};
};

TEST_F(DiskLookupTest, ReadsCachedBlocksInDiskOrder) {
  cache_blocks();
  memory_page(5)[100] ^= std::byte{1};
  respond([&]() -> Task<void> {
    const Query& query = search_->exact(key_);
    EXPECT_LT(encode(query).size(), 12 * page_count);
    co_await exchange(query);
    EXPECT_EQ(checked_holdings(), page_count - 1);
    EXPECT_FALSE(search_->held(5));
    EXPECT_TRUE(std::ranges::is_sorted(disk_->reads));
  });
}

TEST_F(DiskLookupTest, ARemoteDiskIsConnectedBeforeAnyPageIsAskedFor) {
  disk_->make_remote();
  respond([&]() -> Task<void> {
    for (int wait = 0; wait < 10'000 && disk_->reads.empty(); ++wait)
      co_await platform::sleep_for(platform_, std::chrono::milliseconds(1));
    EXPECT_FALSE(disk_->reads.empty());
  });
}

TEST_F(DiskLookupTest, ABlockThatChangedAfterIndexingIsAMiss) {
  cache_blocks();
  respond([&]() -> Task<void> {
    disk_->bytes[37 * block_size + 9] ^= std::byte{1};
    co_await exchange(search_->exact(key_));
    EXPECT_EQ(checked_holdings(), page_count - 1);
    EXPECT_FALSE(applied_.contains(1));
  });
}

TEST_F(DiskLookupTest, AFailedReadIsAMiss) {
  cache_blocks();
  respond([&]() -> Task<void> {
    disk_->fails = true;
    const Search::Outcome outcome = co_await exchange(search_->exact(key_));
    EXPECT_EQ(outcome.asked, page_count);
    EXPECT_EQ(checked_holdings(), 0u);
  });
}

TEST_F(DiskLookupTest, ASampleEndsTheReadsForEarlierQueries) {
  cache_blocks();
  respond([&]() -> Task<void> {
    Query query = search_->exact(key_);
    query.id = 1;
    responder_->take(encode(query));
    responder_->take(encode(Query{2, Step::sample}));
    const Resolution resolution = co_await responder_->next();
    EXPECT_EQ(resolution.answer.id, 1u);
    EXPECT_TRUE(resolution.pages.empty() && disk_->reads.empty());
  });
}

TEST_F(DiskLookupTest, ACollisionRefutesItsGroupWhichIsNotAskedForAgain) {
  cache_blocks();
  respond([&]() -> Task<void> {
    const Search::Outcome outcome = co_await exchange(search_->exact(key_), true);
    EXPECT_EQ(outcome.refuted, Answer::pages_per_proof);
    EXPECT_EQ(checked_holdings(), page_count - Answer::pages_per_proof);
    EXPECT_TRUE(search_->edges(key_, 0).pages.empty());
  });
}

TEST_F(DiskLookupTest, FindsTheShiftOfAPoolAndItsChangedPages) {
  constexpr std::size_t shift = 26;
  fill_pool(shift);
  memory_page(9)[3000] ^= std::byte{1};
  respond([&]() -> Task<void> {
    const Search::Outcome first = co_await exchange(search_->exact(key_));
    EXPECT_EQ(first.found, 0u);
    EXPECT_EQ(first.probe_hits, std::uint64_t{1} << shift);
    co_await exchange(search_->edges(key_, shift));
    EXPECT_EQ(checked_holdings(), page_count - 1);
    co_await exchange(search_->pieces(key_));
    EXPECT_EQ(checked_holdings(), page_count);
    ByteVector base(memory_page(9).begin(), memory_page(9).end());
    keep_pieces(base, ~(PieceMask{1} << 3000 / piece_size));
    EXPECT_TRUE(base == applied_[9]);
  });
}

TEST_F(DiskLookupTest, AnAlignedPageThatChangedGetsItsBlockAsABase) {
  std::ranges::copy(disk_->block(200), memory_page(3).begin());
  memory_page(3)[8] ^= std::byte{1};
  respond([&]() -> Task<void> {
    co_await exchange(search_->exact(key_));
    co_await exchange(search_->edges(key_, 0));
    EXPECT_TRUE(disk_->reads.empty());
    co_await exchange(search_->pieces(key_));
    EXPECT_EQ(checked_holdings(), 1u);
    EXPECT_FALSE(search_->held(3).value().base.empty());
  });
}

TEST_F(DiskLookupTest, ALocatedQueryNamesOnlyHitsAndAStaleOneCostsOnePage) {
  cache_blocks();
  memory_page(5)[100] ^= std::byte{1};
  index_at_source(1);
  disk_->bytes[37 * block_size + 9] ^= std::byte{1};
  respond([&]() -> Task<void> {
    const Query& query = search_->exact(key_);
    EXPECT_EQ(query.pages.size(), page_count - 1);
    EXPECT_EQ(decode_query(encode(query)).value(), query);
    EXPECT_LT(encode(query).size(), 6 * page_count);
    const Search::Outcome outcome = co_await exchange(query);
    EXPECT_EQ(outcome.asked, page_count);
    EXPECT_EQ(checked_holdings(), page_count - 2);
  });
}

TEST_F(DiskLookupTest, LocationsOnADiskThatTheDestinationLacksAreMisses) {
  cache_blocks();
  for (const std::size_t disk : {0U, 200U}) {
    index_at_source(disk);
    respond([&]() -> Task<void> {
      co_await exchange(search_->exact(key_));
      EXPECT_EQ(checked_holdings(), 0u);
      EXPECT_TRUE(disk_->reads.empty());
    });
  }
}

TEST_F(DiskLookupTest, TheSourceLocatesAShiftedPool) {
  constexpr std::size_t shift = 26;
  fill_pool(shift);
  memory_page(9)[3000] ^= std::byte{1};
  index_at_source(1);
  respond([&]() -> Task<void> {
    EXPECT_TRUE(search_->exact(key_).pages.empty());
    EXPECT_EQ(search_->take(Answer()).probe_hits, std::uint64_t{1} << shift);
    co_await exchange(search_->edges(key_, shift));
    EXPECT_EQ(checked_holdings(), page_count - 1);
    co_await exchange(search_->pieces(key_));
    EXPECT_EQ(checked_holdings(), page_count);
  });
}

TEST_F(DiskLookupTest, RefusesAnswersThatDoNotFitAndTruncatedMessages) {
  Search search({{{0, PageIndex(0)}, Version(2), memory_page(0)}}, Version(1));
  const ByteVector query = encode(search.exact(key_));
  EXPECT_THROW(search.take({1, {}}), Error);
  EXPECT_THROW(search.take({1, {Match::part}, {1}, {{}}}), Error);
  const ByteVector answer = encode(Answer{1, {Match::whole, Match::part}, {1}, {{}}});
  for (std::size_t size = 0; size < query.size(); ++size) EXPECT_FALSE(decode_query(std::span(query).first(size)));
  for (std::size_t size = 0; size < answer.size(); ++size) EXPECT_FALSE(decode_answer(std::span(answer).first(size)));
}

}  // namespace
}  // namespace dwcp::lookup
