<?xml version="1.0" encoding="UTF-8"?>
<ListBucketResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/">
<Name>object</Name>
<Prefix>a </Prefix>
<MaxKeys>2</MaxKeys>
<Delimiter>/</Delimiter>
<IsTruncated>true</IsTruncated>
<KeyCount>3</KeyCount>
<StartAfter>a </StartAfter>
<NextContinuationToken>AUxNUQphIGRpci8</NextContinuationToken>
<Contents>
<Key>a &lt;1&gt;</Key>
<LastModified>2026-01-02T03:04:05.000Z</LastModified>
<ETag>"abc"</ETag>
<Size>5</Size>
<Owner>
<ID>flare</ID>
<DisplayName>flare</DisplayName>
</Owner>
<StorageClass>STANDARD</StorageClass>
</Contents>
<Contents>
<Key>a &#x1;&#13;
2</Key>
<LastModified>2026-01-02T03:04:05.000Z</LastModified>
<ETag>"abc"</ETag>
<Size>5</Size>
<Owner>
<ID>flare</ID>
<DisplayName>flare</DisplayName>
</Owner>
<StorageClass>STANDARD</StorageClass>
</Contents>
<CommonPrefixes>
<Prefix>a dir/</Prefix>
</CommonPrefixes>
</ListBucketResult>
