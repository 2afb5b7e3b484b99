import re
import struct

SECRET = bytes.fromhex(
    "b8fe6c3923a44bbe7c01812cf721ad1cded46de9839097db7240a4a4b7b3671f"
    "cb79e64eccc0e578825ad07dccff7221b8084674f743248ee03590e6813a264c"
    "3c2852bb91c300cb88d0658b1b532ea371644897a20df94e3819ef46a9deacd8"
    "a8fa763fe39c343ff9dcbbc7c70b4f1d8a51e04bcdb45931c89f7ec9d9787364")
"""The start of the default secret of XXH3."""
LENGTHS = range(17, 129)
"""XXH3 has other formulas for other lengths. Such jobs are rare, and any node forwards them."""
MASK = 2**64 - 1
CLUSTERING_KEY = re.compile(r"[^{]*\{([^}]+)\}")


def vnode_of(database: str, collection: str, job_id: str, vnode_count: int) -> int | None:
    """Computes the vnode of a job as the nodes do. It is None for very short or long names."""
    key = CLUSTERING_KEY.match(job_id)
    names = [name.encode() for name in (database, collection, key[1] if key else job_id)]
    data = b"".join(struct.pack("<I", len(name)) + name for name in names)
    return _xxh3(data) % vnode_count if len(data) in LENGTHS else None


def _xxh3(data: bytes) -> int:
    value = len(data) * 0x9E3779B185EBCA87
    for at in range(0, (len(data) + 1) // 2, 16):
        value += _mix(data, at, 2 * at) + _mix(data, len(data) - at - 16, 2 * at + 16)
    value &= MASK
    value = ((value ^ (value >> 37)) * 0x165667919E3779F9) & MASK
    return value ^ (value >> 32)


def _mix(data: bytes, at: int, secret_at: int) -> int:
    words, secrets = struct.unpack_from("<QQ", data, at), struct.unpack_from("<QQ", SECRET, secret_at)
    product: int = (words[0] ^ secrets[0]) * (words[1] ^ secrets[1])
    return (product & MASK) ^ (product >> 64)
