using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using TimeMachine.Cli.Commands;
using TimeMachine.Silo.Configuration;

namespace TimeMachine.Cli.Local;

/// <summary>Runs nodes as child processes, and restarts those that end.</summary>
internal sealed class DevCluster(Session session, int nodeCount, int firstPort) : IAsyncDisposable
{
    private const string ProfileName = "dev";
    private readonly CancellationTokenSource _stop = CancellationTokenSource.CreateLinkedTokenSource(session.Token);
    private readonly List<Task> _nodes = [];
    private IDisposable? _lock;
    private string? _temporary;
    private volatile bool _wasReady;

    private List<string> Urls => [.. Enumerable.Range(firstPort, nodeCount).Select(port => $"http://127.0.0.1:{port}")];

    /// <summary>Runs until the command is interrupted.</summary>
    /// <param name="data">The directory to keep; null for a temporary one.</param>
    /// <param name="catcherUrl">The address that prints webhooks.</param>
    public async Task<int> RunAsync(string? data, string catcherUrl)
    {
        CheckPorts();
        var directory = data is null
            ? _temporary = Directory.CreateTempSubdirectory("time-machine-dev-").FullName
            : Directory.CreateDirectory(data).FullName;
        var local = new LocalDirectory(directory);
        _lock = local.TryLock()
            ?? throw new IOException($"An application or another tm is using '{directory}'. Stop it first.");
        local.Withdraw();
        var key = SaveProfile();

        // The encryption key follows the API key, so that a backup of one run can be restored in the next.
        NodeFolder.EnsureEncryptionKey(directory, SHA256.HashData(Encoding.UTF8.GetBytes("encryption " + key)));

        session.Note($"Starting {Plural.Of(nodeCount, "node")}. The logs are in {directory}.");
        _nodes.AddRange(Enumerable.Range(0, nodeCount).Select(node => SuperviseAsync(node, directory, key)));
        try
        {
            await await Task.WhenAny([PrepareAsync(key, catcherUrl), .. _nodes]);
            await await Task.WhenAny(_nodes);
        }
        catch (OperationCanceledException) when (session.Token.IsCancellationRequested)
        {
            session.Note("Stopping.");
        }

        return ExitStatus.Done;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_nodes).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
        _lock?.Dispose();
        if (_temporary is not null)
        {
            Directory.Delete(_temporary, recursive: true);
        }
    }

    private async Task PrepareAsync(string key, string catcherUrl)
    {
        var waiting = new ClusterWait(session, session.Connect(Urls, TimeSpan.Zero, key), ClusterWait.DefaultTimeout)
        {
            QuietFor = TimeSpan.FromSeconds(30),
        };
        await waiting.ForNodesAsync(nodeCount);
        _wasReady = true;

        // With --forward, the responses of the catcher carry the application's reasons.
        var catcher = $$"""{"webhook_url":{{Values.Quoted(catcherUrl)}},"keep_responses":true}""";
        await session.SendAsync(
            new(HttpMethod.Put, "/route/dev/catcher", catcher), session.Connect(Urls, ClusterWait.DefaultTimeout, key));
        var profile = session.Profiles.Read().Current == ProfileName ? "" : $" --profile {ProfileName}";
        var deletion = _temporary is null ? "" : " Its jobs are then deleted. To keep them, start it with --data DIR.";
        session.Note($$"""
            The cluster is ready. Ctrl+C stops it.{{deletion}}

              Address  {{string.Join(',', Urls)}}
              API key  {{key}} (saved in the profile '{{ProfileName}}')
              Console  {{Urls[0]}}/console
              Swagger  {{Urls[0]}}/swagger
              Catcher  {{catcherUrl}} (webhooks to this address are printed here)

            Try this in another terminal:

              tm job create dev orders --route catcher --in 5s --data '{"order":42}'{{profile}}

            """);
    }

    /// <summary>Returns the key. It is kept between runs, so that applications need no new settings.</summary>
    private string SaveProfile()
    {
        var saved = session.Profiles.Read().Profiles.GetValueOrDefault(ProfileName);
        if (saved is { IsLocal: false })
        {
            throw new InvalidDataException(
                $"'tm dev' needs the profile '{ProfileName}', but you have saved a cluster under this name. "
                + $"Save that cluster under another name, and run 'tm profile delete {ProfileName}'.");
        }

        var key = saved?.Key ?? NewKey.Draw();
        session.Profiles.Set(ProfileName, new Profile(Urls, key, IsLocal: true));
        return key;
    }

    private void CheckPorts()
    {
        foreach (var port in Enumerable.Range(firstPort, 3 * nodeCount))
        {
            try
            {
                using var listener = new TcpListener(IPAddress.Loopback, port);
                listener.Start();
            }
            catch (SocketException error)
            {
                throw new IOException($"Port {port} is in use. Stop its program, or choose another --port.", error);
            }
        }
    }

    /// <exception cref="InvalidDataException">The node has ended in a way that makes a restart useless.</exception>
    private async Task SuperviseAsync(int node, string directory, string key)
    {
        var logPath = Path.Combine(directory, $"node{node + 1}.log");
        var ends = new EarlyEnds();
        while (true)
        {
            var watch = Stopwatch.StartNew();
            var status = await RunNodeAsync(SettingsOf(node, directory, key), logPath);
            await Task.Delay(TimeSpan.FromSeconds(1), _stop.Token);
            if (!ends.AllowsRestart(status, watch.Elapsed, _wasReady))
            {
                // The frames of a stack would push the cause out of the last lines.
                var last = string.Join('\n', (await File.ReadAllLinesAsync(logPath, _stop.Token))
                    .Where(static line => line.TrimStart() is not ("" or ['a', 't', ' ', ..])).TakeLast(5)
                    .Select(static line => line[..Math.Min(line.Length, 400)]));
                throw new InvalidDataException(
                    $"node{node + 1} has ended with status {status}, and is not started again:\n{last}");
            }

            session.Note($"node{node + 1} has ended with status {status}, and is started again.");
        }
    }

    private async Task<int> RunNodeAsync(Dictionary<string, string> settings, string logPath)
    {
        await using var log = TextWriter.Synchronized(new StreamWriter(logPath, append: true) { AutoFlush = true });
        var start = NodeProgram.CreateStart(NodePurpose.Cluster);
        await using var process = NodeProcess.Start(start, NodePurpose.Cluster, settings, log.WriteLine);
        return await process.Ended.WaitAsync(_stop.Token);
    }

    private Dictionary<string, string> SettingsOf(int node, string directory, string key)
    {
        var settings = NodeFolder.SiloSettingsOf(directory, $"node{node + 1}");
        LocalSettings.AddKey(settings, ProfileName, key);
        settings["Listen:RestPort"] = $"{firstPort + node}";
        settings["Listen:SiloPort"] = $"{firstPort + nodeCount + node}";
        settings["Listen:GatewayPort"] = $"{firstPort + (2 * nodeCount) + node}";
        settings["Webhooks:AllowLoopback"] = "true";
        return settings;
    }
}
