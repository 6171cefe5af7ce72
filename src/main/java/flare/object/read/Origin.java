package flare.object.read;

import flare.model.NodeId;

/** A place from which a read can get the bytes of a chunk. */
sealed interface Origin {

    /** Returns the number of requests that reading from this origin sends to data nodes. */
    int requests();

    /** The chunk's copy on a data node. */
    record Copy(NodeId node) implements Origin {

        @Override
        public int requests() {
            return 1;
        }

        @Override
        public String toString() {
            return "node " + node;
        }
    }

    /** The other shards of the chunk's stripe, from which a {@link Reconstruction} computes the chunk. */
    record OtherShards(int requests) implements Origin {

        @Override
        public String toString() {
            return "reconstruction";
        }
    }
}
