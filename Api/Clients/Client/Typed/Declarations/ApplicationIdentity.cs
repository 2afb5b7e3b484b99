using System.Globalization;
using System.IO.Hashing;
using System.Reflection;
using System.Text;

namespace TimeMachine.Client;

/// <summary>Says which application, which build of it and which instance declares itself.</summary>
internal sealed class ApplicationIdentity(string? chosenName, string? hostName)
{
    private const int NameLengthMax = 200;

    /// <summary>The header of an assembly has a stamp that changes with its content.</summary>
    private const int HeaderBytes = 512;

    private static readonly Lazy<string> BuildOfProcess = new(ReadBuild);

    public string Instance { get; } = Guid.NewGuid().ToString("N")[..16];

    /// <summary>Whether other roles or programs may have the same name. A test server knows that they do not.</summary>
    public bool HasDefaultName { get; set; } = chosenName is null;

    /// <summary>Tests set it, because all of their versions are in one process.</summary>
    public string Build { get => field ?? BuildOfProcess.Value; set; }

    /// <exception cref="InvalidOperationException">The chosen name is invalid.</exception>
    public string Name => chosenName switch
    {
        null => (hostName ?? Assembly.GetEntryAssembly()?.GetName().Name ?? "") is var name && IsName(name)
            ? name
            : HashOf(name),
        _ when IsName(chosenName) => chosenName,
        _ => throw new InvalidOperationException(
            $"'{chosenName}' is not a valid name for the setting Application. Write 1 to {NameLengthMax} "
            + "characters, without braces and control characters."),
    };

    public static string HashOf(string text) =>
        XxHash64.HashToUInt64(Encoding.UTF8.GetBytes(text)).ToString("x", CultureInfo.InvariantCulture);

    private static bool IsName(string name) => RestPath.IsName(name) && name.Length <= NameLengthMax
        && !name.Any(static character => character is '{' or '}' || char.IsControl(character));

    /// <summary>The entry assembly stays the same if only a library with declarations has changed.</summary>
    private static string ReadBuild()
    {
        var hash = new XxHash64();
        hash.Append((Assembly.GetEntryAssembly()?.ManifestModule.ModuleVersionId ?? default).ToByteArray());
        Span<byte> header = stackalloc byte[HeaderBytes];
        try
        {
            foreach (var path in Directory.GetFiles(AppContext.BaseDirectory, "*.dll").Order(StringComparer.Ordinal))
            {
                using var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
                hash.Append(header[..RandomAccess.Read(file, header, fileOffset: 0)]);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // With fewer files, two builds may look like roles of one. That only prevents a removal.
            hash.Append("unreadable"u8);
        }

        return hash.GetCurrentHashAsUInt64().ToString("x", CultureInfo.InvariantCulture);
    }
}
