/** Packs: append-only files that hold many small chunks, and an index that can be rebuilt from them. */
@org.jspecify.annotations.NullMarked
package flare.data.pack;
