/** Loading of RocksDB's native library, which the metadata and the pack index share. */
@org.jspecify.annotations.NullMarked
package flare.rocksdb;
