namespace TimeMachine.Silo.Tests.Local;

internal static class FileDamage
{
    /// <summary>Replaces a file by a damaged form of the bytes, or else of its own content.</summary>
    public static void Apply(string file, string kind, byte[]? bytes = null)
    {
        bytes ??= File.ReadAllBytes(file);
        File.Delete(file);
        var damaged = kind switch
        {
            "missing" => null,
            "empty" => [],
            "half" => bytes[..(bytes.Length / 2)],
            "zeros" => new byte[bytes.Length],
            "noise" => new Random(1).GetItems<byte>([.. Enumerable.Range(0, 256).Select(Convert.ToByte)], bytes.Length),
            "flipped" => [.. bytes[..^3], (byte)(bytes[^3] ^ 0x80), .. bytes[^2..]],
            _ => throw new ArgumentOutOfRangeException(nameof(kind)),
        };
        if (damaged is not null)
        {
            File.WriteAllBytes(file, damaged);
        }
    }
}
