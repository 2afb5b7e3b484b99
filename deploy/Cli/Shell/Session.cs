using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using TimeMachine.Cli.Access;

namespace TimeMachine.Cli.Shell;

/// <summary>One run of a command: its arguments, its connection to the cluster, and its output.</summary>
internal sealed class Session(Terminal terminal) : IDisposable
{
    public const string DefaultUrl = "http://127.0.0.1:8001";
    private const int PageItemsMax = 1_000;

    /// <summary>Later pages are asked for in about this size. The parser's pooled buffers are as large as a page, and
    /// each thread keeps its own.</summary>
    private const long PageBytes = 1 << 20;

    private readonly Option<string[]> _urls = Global<string[]>(
        "--url", "url", $"Addresses of nodes, with commas between. Default: $TIME_MACHINE_URLS, then {DefaultUrl}");

    private readonly Option<string> _key = Global<string>(
        "--key", "key|@file", "The API key, or @ and a file that contains it. Default: $TIME_MACHINE_KEY");

    private readonly Option<string> _tokenFile = Global<string>(
        "--token-file", "file", $"A file with an access token, which may change. Default: ${TokenFile.Variable}");

    private readonly Option<string> _profile = Global<string>(
        "--profile", "name", "Saved addresses and key. Default: $TIME_MACHINE_PROFILE, then the current profile");

    private readonly Option<string> _local = Global<string>(
        "--local", "directory", "The directory of an application's local node. tm starts the node if necessary");

    private readonly Option<string> _proxy = Global<string>(
        "--proxy", "url|@file", "The proxy of all requests. Default: $HTTPS_PROXY or $HTTP_PROXY, except for loopback");

    private readonly Option<TimeSpan?> _retryFor = new("--retry-for")
    {
        Description = "How long to repeat a request while the cluster is unavailable. "
            + "Default: 3s, and a second try after a timeout",
        HelpName = "duration",
        Recursive = true,
        CustomParser = Values.Parser(static text => (TimeSpan?)Values.DurationOf(text)),
    };

    private readonly Option<string> _format = new Option<string>("--output", "-o")
    {
        Description = "The format of results",
        Recursive = true,
        DefaultValueFactory = static _ => Output.Table,
    }.AcceptOnlyFromAmong(Output.Table, Output.Json, Output.Ndjson, Output.Csv);

    private readonly List<TimeMachineClient> _clients = [];
    private Network? _network;
    private Profile? _localNode;
    private ParseResult _parsed = null!;

    public IEnumerable<Option> Options => [_urls, _key, _tokenFile, _profile, _local, _proxy, _retryFor, _format];

    public Terminal Terminal => terminal;

    public CancellationToken Token { get; private set; }

    /// <summary>How long a request of long work is repeated. By default, it outlasts the restart of a node.</summary>
    public TimeSpan Patience => Get(_retryFor) ?? TimeSpan.FromMinutes(2);

    public Output Output => field ??= new Output(terminal, Get(_format)!, View);

    public ListView View { get; private set; } = new();

    public Profiles Profiles => field ??= new Profiles(terminal);

    public Credentials Credentials => field ??= new Credentials(this);

    public TimeSpan RetryFor => Get(_retryFor) ?? TimeSpan.FromSeconds(3);

    public TimeMachineClient Client => field ??= Connect(Target.Urls, RetryFor);

    /// <summary>The addresses and the key that the command line gives; empty and null if it gives none.</summary>
    /// <exception cref="FormatException">An address is empty, as that of a variable that is not set.</exception>
    public Profile Given => new(
        [.. (Get(_urls) ?? []).SelectMany(static text =>
            Split(text) is { Length: > 0 } urls ? urls : throw new FormatException("--url is empty."))],
        Get(_key) is { } key ? Input.TextOf(key, this).Trim() : null,
        TokenFile: Get(_tokenFile) is "" ? throw new FormatException("--token-file is empty.") : Get(_tokenFile));

    /// <summary>The cluster to use. Options override a named profile, which overrides variables. A profile's key is
    /// sent to other addresses only if the command line names both.</summary>
    public Profile Target => field ??= _localNode ?? FindTarget();

    private string? Proxy => field ??= Get(_proxy) is { } proxy ? Input.TextOf(proxy, this).Trim() : null;

    /// <summary>Creates a command.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="description">Its help text.</param>
    /// <param name="symbols">Its arguments and options.</param>
    /// <param name="run">Runs it, and returns the exit status.</param>
    public Command Command(string name, string description, IEnumerable<Symbol> symbols, Func<Task<int>> run) =>
        OfflineCommand(name, description, symbols, local => local is null ? run() : RunLocallyAsync(local, run));

    /// <summary>Creates a command that starts no local node. It gets the value of <c>--local</c> instead.</summary>
    public Command OfflineCommand(
        string name, string description, IEnumerable<Symbol> symbols, Func<string?, Task<int>> run)
    {
        var command = new Command(name, description);
        var all = symbols.ToList();
        all.OfType<Argument>().ToList().ForEach(command.Add);
        all.OfType<Option>().ToList().ForEach(command.Add);
        command.SetAction((parsed, token) =>
        {
            (_parsed, Token) = (parsed, token);
            return run(Get(_local));
        });
        return command;
    }

    /// <summary>Creates a command that prints a list, and adds the <see cref="ListOptions"/>.</summary>
    public Command ListCommand(
        string name, string description, IEnumerable<Symbol> symbols, Func<Task<int>> run, string? idField = "id")
    {
        var options = new ListOptions(idField);
        return Command(name, description, [.. symbols, .. options.All], () =>
        {
            View = options.Read(this, Get(_format)!);
            return run();
        });
    }

    public T? Get<T>(Option<T> option) => _parsed.GetValue(option);

    public T Get<T>(Argument<T> argument) => _parsed.GetValue(argument)!;

    /// <summary>Returns the option of the running command that sets a field of the request; null if none does.
    /// </summary>
    public string? OptionFor(string field) =>
        _parsed.CommandResult.Command.Options.OfType<Field>().FirstOrDefault(option => option.JsonName == field)?.Name;

    /// <summary>Returns a command for a message, with the options by which this one has chosen its cluster.</summary>
    /// <remarks>It quotes the arguments as <c>ShellCommand.Of</c> does.</remarks>
    public string Suggest(FormattableString command)
    {
        var urls = Given.Urls.Count > 0 ? string.Join(',', Given.Urls) : null;
        (string Name, string? Value)[] options =
            [(_local.Name, Get(_local)), (_profile.Name, Get(_profile)), (_urls.Name, urls)];
        var given = Array.FindAll(options, static option => option.Value is not null);
        var format = command.Format + string.Concat(given.Select(static option => $" {option.Name} {{}}"));
        object?[] values = [.. command.GetArguments(), .. given.Select(static option => option.Value)];
        return ShellCommand.Of(FormattableStringFactory.Create(format, values));
    }

    /// <summary>Returns a client for long work. First it checks that the cluster can be reached at all.</summary>
    public async Task<TimeMachineClient> PatientClientAsync()
    {
        await SendRawAsync(new RestRequest(HttpMethod.Get, "/livez"));
        return Connect(Target.Urls, Patience);
    }

    public TimeMachineClient Connect(IEnumerable<string> urls, TimeSpan retryFor, string? key = null)
    {
        var options = new TimeMachineOptions
        {
            ApiKey = key ?? Target.Key,
            RetryFor = retryFor,
            RetryClock = terminal.RetryClock,
            Handler = terminal.Handler ?? (_network ??= CreateNetwork()),
            Gather = terminal.Handler is null,
        };
        urls.ToList().ForEach(options.Urls.Add);
        options.TokenProvider = key is null ? Credentials.ProviderFor([.. options.Urls]) : null;
        _clients.Add(new TimeMachineClient(options));
        return _clients[^1];
    }

    /// <exception cref="InvalidDataException">The response is not that of a node.</exception>
    public async Task<JsonElement> SendAsync(RestRequest request, TimeMachineClient? client = null)
    {
        var response = await (client?.SendAsync(request, Token) ?? SendRawAsync(request));
        var body = response.Read(CliJson.Default.JsonElement);
        string[] fields = (request.Path.Split('/', '?')[1], request.Method == HttpMethod.Get) switch
        {
            ("database", _) when request.Method == HttpMethod.Delete => ["status"],
            ("job" or "route" or "database", _) => ["version", "cursor", "ms"],
            ("schedule", _) => ["version", "cursor", "times", "status"],
            ("count", _) => ["exact", "cursor", "lanes"],
            ("lane", _) => ["fixed_limits"],
            ("operation", _) => ["action", "operations"],
            ("application", _) => ["applications"],
            ("activity", _) => ["minutes", "points", "workers"],
            ("key" or "whoami", true) => ["scopes", "keys"],
            ("event", _) => ["events"],
            ("key", false) => ["id"],
            ("cluster", true) => ["nodes", "problems", "may_stop"],
            ("restore", _) => ["restored", "filled"],
            (_, true) => ["reason"],
            _ => ["status"],
        };
        return body.ValueKind == JsonValueKind.Object && fields.Any(name => body.TryGetProperty(name, out _))
            ? body
            : throw new InvalidDataException($"{response.Url} is not the address of a node: its response is unknown.");
    }

    public async Task<ClusterStatus> GetClusterAsync()
    {
        await Credentials.CheckAsync();
        return await Client.GetClusterAsync(Token);
    }

    /// <summary>Sends a request, and prints its response.</summary>
    public async Task<int> ShowAsync(RestRequest request)
    {
        Output.WriteObject(await SendAsync(request));
        return ExitStatus.Done;
    }

    /// <summary>Reads the items of a list, page by page.</summary>
    /// <param name="path">The list's path, without a query.</param>
    /// <param name="itemsName">The name of the array in each page.</param>
    /// <param name="filter">More parameters of the query.</param>
    public IAsyncEnumerable<JsonElement> ListAsync(
        string path, string itemsName, params IReadOnlyList<(string, string?)> filter) =>
        ListAsync(path, itemsName, PageItemsMax, filter);

    /// <summary>Reads a list in pages of at most <paramref name="itemsNeeded"/> items.</summary>
    public async IAsyncEnumerable<JsonElement> ListAsync(
        string path, string itemsName, int itemsNeeded, IReadOnlyList<(string, string?)> filter)
    {
        var limitMax = Math.Min(itemsNeeded, PageItemsMax);
        var limit = limitMax;
        string? cursor = null;
        do
        {
            var query = RestPath.QueryOf([.. filter, ("limit", $"{limit}"), ("cursor", cursor)]);
            var page = await SendAsync(new RestRequest(HttpMethod.Get, path + query));
            foreach (var item in page.GetProperty(itemsName).EnumerateArray())
            {
                yield return item;
            }

            cursor = page.GetProperty("cursor").GetString();
            if (page.GetProperty(itemsName).GetArrayLength() is > 0 and var count)
            {
                limit = (int)Math.Clamp(count * PageBytes / JsonMarshal.GetRawUtf8Value(page).Length, 1, limitMax);
            }
        }
        while (cursor is not null);
    }

    /// <summary>Prints a message for people. It goes to the standard error, so that it never mixes with results.
    /// </summary>
    public void Note(string? message)
    {
        if (message is not null)
        {
            terminal.Error.WriteLine(string.Join(Environment.NewLine, message.Split('\n').Select(Output.Printable)));
        }
    }

    /// <summary>The issuer's certificate must be one that the machine trusts, as it must be for a browser.</summary>
    public Network CreateIssuerNetwork() => Network.Create(Proxy, authorityPath: null);

    public void Dispose()
    {
        _clients.ForEach(static client => client.Dispose());
        _network?.Dispose();
        Credentials.Dispose();
    }

    private async Task<int> RunLocallyAsync(string directory, Func<Task<int>> run)
    {
        if (Given is not { Urls: [], Key: null, TokenFile: null } || Get(_profile) is not null)
        {
            throw new FormatException("--local cannot be combined with --url, --key, --token-file or --profile.");
        }

        await using var visit = new NodeVisit();
        try
        {
            await visit.OpenAsync(new LocalDirectory(Path.GetFullPath(directory)), Token);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new IOException($"The local node in '{directory}' cannot be used. {error.Message}", error);
        }

        visit.Warnings.ToList().ForEach(Note);
        _network = new Network(visit.Access.CreateHandler());
        _localNode = new Profile([visit.Access.Url], visit.Access.Key);
        return await run();
    }

    private Network CreateNetwork() => Network.Create(Proxy, terminal.Variable(PrivateAuthority.Variable));

    /// <summary>With several addresses, the client itself tries the next one after a timeout.</summary>
    private async Task<RestResponse> SendRawAsync(RestRequest request)
    {
        await Credentials.CheckAsync();
        return Get(_retryFor) is null && Target.Urls.Count == 1
            ? await SecondTry.SendAsync(this, request)
            : await Client.SendAsync(request, Token);
    }

    private Profile FindTarget()
    {
        var given = Given;
        var ofVariables = new Profile(
            Split(terminal.Variable("TIME_MACHINE_URLS") ?? ""),
            terminal.Variable("TIME_MACHINE_KEY"),
            TokenFile: terminal.Variable(TokenFile.Variable));
        var fallback = (Get(_profile), terminal.Variable("TIME_MACHINE_PROFILE")) switch
        {
            ({ } name, _) => Profiles.Get(name),
            _ when given.Urls.Count > 0 => ofVariables,
            (_, { } name) => Profiles.Get(name),
            _ when ofVariables.Urls.Count > 0 => ofVariables,
            _ when Profiles.Current is { } current => current.OverriddenBy(ofVariables),
            _ => ofVariables with { Urls = [DefaultUrl] },
        };
        return fallback.OverriddenBy(given);
    }

    private static string[] Split(string urls) => [.. urls.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries)
        .Select(static url => url.Contains("://", StringComparison.Ordinal) ? url : "http://" + url)];

    private static Option<T> Global<T>(string name, string helpName, string description) =>
        new(name) { Description = description, HelpName = helpName, Recursive = true };
}
