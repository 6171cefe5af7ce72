package flare.object.crypto;

import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;

/** Encrypts and decrypts streams and buffers. */
public final class CipherFlows {

    private CipherFlows() {}

    /** Returns a flow that encrypts a stream, starting at the given frame number. */
    public static Flow<ByteString, ByteString, NotUsed> encrypting(FrameCipher cipher, long firstFrame) {
        return Flow.fromGraph(new Conversion("Encrypt") {
            @Override
            Converter converter() {
                Encryptor encryptor = new Encryptor(cipher, firstFrame);
                return new Converter() {
                    @Override
                    public ByteString next(ByteString bytes) {
                        return encryptor.encrypt(bytes);
                    }

                    @Override
                    public ByteString last() {
                        return encryptor.finish();
                    }
                };
            }
        });
    }

    /**
     * Returns a flow that decrypts the concatenated frames of these ranges and emits the requested plaintext. It fails
     * with DATA_DAMAGED if a frame is corrupt or missing.
     */
    public static Flow<ByteString, ByteString, NotUsed> decrypting(Iterable<EncryptedRange> ranges) {
        return Flow.fromGraph(new Conversion("Decrypt") {
            @Override
            Converter converter() {
                Decryptor decryptor = new Decryptor(ranges.iterator());
                return new Converter() {
                    @Override
                    public ByteString next(ByteString bytes) {
                        return decryptor.decrypt(bytes);
                    }

                    @Override
                    public ByteString last() {
                        decryptor.finish();
                        return ByteString.emptyByteString();
                    }
                };
            }
        });
    }

    public static ByteString encrypt(FrameCipher cipher, ByteString plain) {
        Encryptor encryptor = new Encryptor(cipher, 0);
        return encryptor.encrypt(plain).concat(encryptor.finish());
    }

    /** Decrypts buffered frames. Fails like {@link #decrypting}. */
    public static ByteString decrypt(Iterable<EncryptedRange> ranges, ByteString frames) {
        Decryptor decryptor = new Decryptor(ranges.iterator());
        ByteString plain = decryptor.decrypt(frames);
        decryptor.finish();
        return plain;
    }

    private interface Converter {

        ByteString next(ByteString bytes);

        ByteString last();
    }

    /** A custom stage, because {@code map} cannot emit the last frame's tag at the end of the stream. */
    private abstract static class Conversion extends GraphStage<FlowShape<ByteString, ByteString>> {

        private final Inlet<ByteString> in;
        private final Outlet<ByteString> out;
        private final FlowShape<ByteString, ByteString> shape;

        Conversion(String name) {
            in = Inlet.create(name + ".in");
            out = Outlet.create(name + ".out");
            shape = FlowShape.of(in, out);
        }

        abstract Converter converter();

        @Override
        public FlowShape<ByteString, ByteString> shape() {
            return shape;
        }

        @Override
        public GraphStageLogic createLogic(Attributes attributes) {
            Converter converter = converter();
            return new GraphStageLogic(shape) {
                {
                    setHandler(in, new AbstractInHandler() {
                        @Override
                        public void onPush() {
                            ByteString converted = converter.next(grab(in));
                            if (converted.isEmpty()) {
                                pull(in);
                            } else {
                                push(out, converted);
                            }
                        }

                        @Override
                        public void onUpstreamFinish() {
                            ByteString last = converter.last();
                            if (!last.isEmpty()) {
                                emit(out, last);
                            }
                            completeStage();
                        }
                    });
                    setHandler(out, new AbstractOutHandler() {
                        @Override
                        public void onPull() {
                            pull(in);
                        }
                    });
                }
            };
        }
    }
}
