namespace TimeMachine.Silo.Tests.Outbox;

/// <summary>A temporary directory for the SQLite databases of a class of tests.</summary>
public sealed class SqliteFiles : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("tm-outbox-");

    public string CreateConnectionString() =>
        $"Data Source={Path.Combine(_folder.FullName, Path.GetRandomFileName())};Pooling=False;Default Timeout=300";

    public void Dispose() => _folder.Delete(recursive: true);
}
