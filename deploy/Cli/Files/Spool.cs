namespace TimeMachine.Cli.Files;

/// <summary>Keeps texts to be read in any order. Beyond the first MiB, they are in a temporary file.</summary>
internal sealed class Spool : IDisposable
{
    private Stream _bytes = new MemoryStream();

    /// <summary>Stores a text, and returns the function that reads it.</summary>
    public Func<string> Add(string text)
    {
        if (_bytes is MemoryStream { Length: > FileLimits.Mebi } memory)
        {
            _bytes = File.Create(Path.GetTempFileName(), bufferSize: 0, FileOptions.DeleteOnClose);
            memory.WriteTo(_bytes);
        }

        var offset = _bytes.Seek(0, SeekOrigin.End);
        _bytes.Write(Input.Utf8.GetBytes(text));
        var length = (int)(_bytes.Position - offset);
        return () => Read(offset, length);
    }

    public void Dispose() => _bytes.Dispose();

    private string Read(long offset, int length)
    {
        var text = new byte[length];
        _bytes.Position = offset;
        _bytes.ReadExactly(text);
        return Input.Utf8.GetString(text);
    }
}
