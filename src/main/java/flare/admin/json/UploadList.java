package flare.admin.json;

import java.util.List;

/** A list of open uploads. {@code more} is true if the list was truncated at the limit. */
public record UploadList(List<UploadStatus> uploads, boolean more) {

    public UploadList {
        uploads = List.copyOf(uploads);
    }
}
