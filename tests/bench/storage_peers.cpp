// LevelDB, RocksDB and LMDB with like settings: no compression, and syncs when they are asked for.
#include <cstdio>
#include <cstdlib>
#include <filesystem>

#include "tests/bench/storage.hpp"

#ifdef SNOWFLK_HAS_LEVELDB
#include <leveldb/db.h>
#include <leveldb/write_batch.h>
#endif
#ifdef SNOWFLK_HAS_ROCKSDB
#include <rocksdb/db.h>
#endif
#ifdef SNOWFLK_HAS_LMDB
#include <lmdb.h>
#endif

namespace snowflk::bench {
namespace {

[[maybe_unused]] void need(bool good, const std::string& what) {
  if (good) return;
  std::fprintf(stderr, "%s\n", what.c_str());
  std::exit(2);
}

/// RocksDB has the interface of LevelDB, with types of its own.
template <class Api>
class LogTree final : public Store {
 public:
  explicit LogTree(const std::string& directory) {
    typename Api::Options options;
    options.create_if_missing = true;
    options.compression = Api::kPlain;
    typename Api::Db* opened = nullptr;
    const auto status = Api::Db::Open(options, directory, &opened);
    need(status.ok(), status.ToString());
    db_.reset(opened);
  }
  void put(std::span<const Pair> pairs, bool sync) override {
    typename Api::Batch batch;
    for (const auto& [key, value] : pairs) batch.Put(key, value);
    typename Api::WriteOptions options;
    options.sync = sync;
    const auto status = db_->Write(options, &batch);
    need(status.ok(), status.ToString());
  }
  std::size_t get(std::string_view key) override {
    db_->Get({}, typename Api::Slice{key.data(), key.size()}, &value_);
    return value_.size();
  }

 private:
  std::unique_ptr<typename Api::Db> db_;
  std::string value_;
};

#ifdef SNOWFLK_HAS_LEVELDB
struct LevelDb {
  using Db = leveldb::DB;
  using Options = leveldb::Options;
  using WriteOptions = leveldb::WriteOptions;
  using Batch = leveldb::WriteBatch;
  using Slice = leveldb::Slice;
  static constexpr auto kPlain = leveldb::kNoCompression;
};
#endif
#ifdef SNOWFLK_HAS_ROCKSDB
struct RocksDb {
  using Db = rocksdb::DB;
  using Options = rocksdb::Options;
  using WriteOptions = rocksdb::WriteOptions;
  using Batch = rocksdb::WriteBatch;
  using Slice = rocksdb::Slice;
  static constexpr auto kPlain = rocksdb::kNoCompression;
};
#endif

#ifdef SNOWFLK_HAS_LMDB
class Lmdb final : public Store {
 public:
  explicit Lmdb(const std::string& directory) {
    std::filesystem::create_directories(directory);
    check(::mdb_env_create(&environment_));
    check(::mdb_env_set_mapsize(environment_, 8ULL << 30));
    check(::mdb_env_open(environment_, directory.c_str(), 0, 0600));
    MDB_txn* transaction = nullptr;
    check(::mdb_txn_begin(environment_, nullptr, 0, &transaction));
    check(::mdb_dbi_open(transaction, nullptr, 0, &table_));
    check(::mdb_txn_commit(transaction));
  }
  ~Lmdb() override { ::mdb_env_close(environment_); }
  Lmdb(const Lmdb&) = delete;
  Lmdb& operator=(const Lmdb&) = delete;
  void put(std::span<const Pair> pairs, bool sync) override {
    check(::mdb_env_set_flags(environment_, MDB_NOSYNC, sync ? 0 : 1));
    MDB_txn* transaction = nullptr;
    check(::mdb_txn_begin(environment_, nullptr, 0, &transaction));
    for (const auto& [key, value] : pairs) {
      MDB_val name = as_value(key);
      MDB_val content = as_value(value);
      check(::mdb_put(transaction, table_, &name, &content, 0));
    }
    check(::mdb_txn_commit(transaction));
  }
  /// Copies the value, as the others do.
  std::size_t get(std::string_view key) override {
    MDB_txn* transaction = nullptr;
    check(::mdb_txn_begin(environment_, nullptr, MDB_RDONLY, &transaction));
    MDB_val name = as_value(key);
    MDB_val found{};
    check(::mdb_get(transaction, table_, &name, &found));
    value_.assign(static_cast<const char*>(found.mv_data), found.mv_size);
    ::mdb_txn_abort(transaction);
    return value_.size();
  }

 private:
  static void check(int error) { need(error == 0, ::mdb_strerror(error)); }
  static MDB_val as_value(std::string_view text) {
    return {.mv_size = text.size(), .mv_data = const_cast<char*>(text.data())};
  }
  MDB_env* environment_ = nullptr;
  MDB_dbi table_ = 0;
  std::string value_;
};
#endif

template <class T>
[[maybe_unused]] std::unique_ptr<Store> opened(const std::string& directory) {
  return std::make_unique<T>(directory);
}

}  // namespace

std::vector<StoreKind> peer_stores() {
  std::vector<StoreKind> kinds;
#ifdef SNOWFLK_HAS_LEVELDB
  kinds.push_back({"leveldb", opened<LogTree<LevelDb>>});
#endif
#ifdef SNOWFLK_HAS_ROCKSDB
  kinds.push_back({"rocksdb", opened<LogTree<RocksDb>>});
#endif
#ifdef SNOWFLK_HAS_LMDB
  kinds.push_back({"lmdb", opened<Lmdb>});
#endif
  return kinds;
}

}  // namespace snowflk::bench
