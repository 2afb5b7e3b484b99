using System.Collections;
using System.Text.Json;
using TimeMachine.Api.Hosting;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Delivery;

namespace TimeMachine.Silo.Configuration;

/// <summary>Merges the layers of settings: defaults, the cluster's file, this node's part of that file, the
/// environment, the command line. A later layer wins.</summary>
internal static class SettingsReader
{
    /// <summary>Reads the settings with the environment variables of this process.</summary>
    /// <exception cref="BadSettingsException">A setting is unknown, malformed or out of range.</exception>
    public static SiloSettings Read(IReadOnlyList<string> args, NodeUse use = NodeUse.Cluster)
    {
        var variables = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .ToDictionary(variable => (string)variable.Key, variable => (string?)variable.Value ?? "");
        return Read(args, variables, use);
    }

    /// <summary>The variable that names the file, if the command line does not.</summary>
    public const string FileVariable = "TIMEMACHINE_CONFIG";

    /// <summary><c>TIMEMACHINE_NODE__NAME</c> sets <c>TimeMachine:Node:Name</c>.</summary>
    public const string VariablePrefix = "TIMEMACHINE_";

    /// <summary>The container image sets this variable. It changes the default of <c>Listen:Address</c>.</summary>
    public const string ImageVariable = "TIME_MACHINE_IN_IMAGE";

    private const string Root = SiloSettings.Section + ":";
    private const string Nodes = Root + "Nodes:";
    private const string NodeName = Root + "Node:Name";

    /// <summary>Reads and validates all settings.</summary>
    /// <exception cref="BadSettingsException">A setting is unknown, malformed or out of range.</exception>
    public static SiloSettings Read(
        IReadOnlyList<string> args, IReadOnlyDictionary<string, string> environment, NodeUse use = NodeUse.Cluster)
    {
        var problems = new List<string>();
        var commandLine = CommandLine.Parse(args, problems);
        var variables = FromVariables(environment, problems);
        var path = commandLine.File ?? environment.GetValueOrDefault(FileVariable);
        var file = FromFile(path, problems);
        var named = Merge(file, variables, commandLine.Values);
        var name = named.GetValueOrDefault(NodeName) ?? new NodeSettings().Name;
        var ofNode = OfNode(file, name, problems);
        var merged = Merge(OfAllNodes(file), ofNode, variables, commandLine.Values);

        var isNamedByFile = path is not (null or "") && !Merge(variables, commandLine.Values).Keys
            .Intersect([NodeName, Root + "Node:DataDirectory", Root + "Node:LogDirectory"], file.Comparer).Any();
        var settings = new SiloSettings { Use = use, SettingsFile = isNamedByFile ? Path.GetFullPath(path!) : "" };
        var sections = settings.Sections();
        new SettingsBinder(problems).BindAll(SectionOf(merged), sections);
        TakeDefaults(settings, merged);
        if (environment.ContainsKey(ImageVariable) && !merged.ContainsKey(ListenSettings.Section + ":Address"))
        {
            OpenContainer(settings);
        }

        problems.AddRange(sections.SelectMany(section => SettingsChecks.ProblemsOf(section.Value, Root + section.Key)));
        problems.AddRange(SettingsRules.ProblemsOf(settings));
        return problems.Count == 0 ? settings : throw new BadSettingsException([.. problems.Distinct()]);
    }

    private static Dictionary<string, string> FromVariables(
        IReadOnlyDictionary<string, string> environment, List<string> problems)
    {
        var values = Empty();
        foreach (var (name, value) in NodeVariables.Select(environment, problems))
        {
            var key = name[VariablePrefix.Length..];
            if (key.Contains("__", StringComparison.Ordinal))
            {
                values[Root + key.Replace("__", ":", StringComparison.Ordinal)] = value;
            }
            else if (new SiloSettings().Sections().Keys.FirstOrDefault(section => key.StartsWith(
                section + "_", StringComparison.OrdinalIgnoreCase)) is { } section)
            {
                problems.Add($"{name} is not known. Between section and key stand two underscores: "
                    + $"{VariablePrefix}{section.ToUpperInvariant()}__{key[(section.Length + 1)..]}.");
            }
        }

        return values;
    }

    private static Dictionary<string, string> FromFile(string? path, List<string> problems)
    {
        var values = Empty();
        if (string.IsNullOrEmpty(path))
        {
            return values;
        }

        try
        {
            using var stream = File.OpenRead(path);
            foreach (var (key, value) in new ConfigurationBuilder().AddJsonStream(stream).Build().AsEnumerable())
            {
                AddFromFile(key, value, values, problems);
            }
        }
        catch (Exception found) when (found is IOException or UnauthorizedAccessException or FormatException
            or InvalidDataException or JsonException)
        {
            problems.Add($"The file {path} cannot be read: {found.Message}");
        }

        return values;
    }

    private static void AddFromFile(
        string key, string? value, Dictionary<string, string> values, List<string> problems)
    {
        var isRoot = !key.Contains(':', StringComparison.Ordinal);
        if (isRoot && !key.Equals(SiloSettings.Section, StringComparison.OrdinalIgnoreCase))
        {
            problems.Add($"{key} is not known. All settings are inside {SiloSettings.Section}.");
        }
        else if (isRoot && !string.IsNullOrEmpty(value))
        {
            problems.Add($"{SiloSettings.Section} is a section, not a value.");
        }
        else if (value is not null && !isRoot)
        {
            values[key] = value;
        }
        else if (key.StartsWith(Nodes, StringComparison.OrdinalIgnoreCase)
            && !key[Nodes.Length..].Contains(':', StringComparison.Ordinal))
        {
            // An empty part still declares its node.
            values[key] = "";
        }
    }

    private static Dictionary<string, string> OfAllNodes(Dictionary<string, string> file) =>
        new(file.Where(pair => !pair.Key.StartsWith(Nodes, StringComparison.OrdinalIgnoreCase)), file.Comparer);

    // Also validates the parts of other nodes, so that the first node to start reports any mistake in the file.
    private static Dictionary<string, string> OfNode(
        Dictionary<string, string> file, string name, List<string> problems)
    {
        var values = Empty();
        var parts = SectionOf(file).GetSection("Nodes").GetChildren().ToList();
        if (parts.Count > 0 && !parts.Exists(part => part.Key.Equals(name, StringComparison.OrdinalIgnoreCase)))
        {
            problems.Add($"{NodeName} '{name}' is refused. Allowed by {Nodes[..^1]} of the file: "
                + $"{string.Join(", ", parts.Select(part => part.Key))}.");
        }

        foreach (var part in parts)
        {
            new SettingsBinder(problems).BindAll(part, new SiloSettings().Sections());
            if (part.GetSection("Node:Name").Value is { } inner && inner != part.Key)
            {
                problems.Add($"{part.Path}:Node:Name '{inner}' is refused. Allowed: {part.Key}.");
            }

            if (part.Key.Equals(name, StringComparison.OrdinalIgnoreCase))
            {
                values = new(
                    part.AsEnumerable(makePathsRelative: true).Where(pair => pair.Value is not null)
                        .Select(pair => KeyValuePair.Create(Root + pair.Key, pair.Value!)),
                    StringComparer.OrdinalIgnoreCase);
            }
        }

        return values;
    }

    // A published port does not reach a container's loopback. But no default may open a node that needs no key.
    private static void OpenContainer(SiloSettings settings)
    {
        if (settings.Api.AllowAnonymous)
        {
            settings.Warnings.Add("With Api:AllowAnonymous, REST cannot be reached from outside the container. "
                + $"To open it for everybody, set {VariablePrefix}LISTEN__ADDRESS=0.0.0.0.");
            return;
        }

        settings.Listen.Address = "0.0.0.0";
    }

    private static void TakeDefaults(SiloSettings settings, Dictionary<string, string> given)
    {
        var node = settings.Node;
        if (!given.ContainsKey(Root + "Node:DataDirectory"))
        {
            node.DataDirectory = Path.Combine("data", node.Name, "data");
        }

        if (!given.ContainsKey(Root + "Node:LogDirectory"))
        {
            node.LogDirectory = Path.Combine("data", node.Name, "raft");
        }

        if (!given.ContainsKey(WebhookOptions.Section + ":Cluster"))
        {
            settings.Webhooks.Cluster = settings.Cluster.Id;
        }

        if (settings.Sql is { Provider: SqlSettings.Sqlite, ConnectionString: "" } && node.DataDirectory.Length > 0)
        {
            var beside = Path.GetDirectoryName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(node.DataDirectory)));
            settings.Sql.ConnectionString = $"Data Source={Path.Combine(beside ?? "/", "cluster.db")}";
        }
    }

    private static Dictionary<string, string> Merge(params IEnumerable<Dictionary<string, string>> layers)
    {
        var merged = Empty();
        foreach (var (key, value) in layers.SelectMany(layer => layer))
        {
            merged[key] = value;
        }

        return merged;
    }

    private static IConfigurationSection SectionOf(Dictionary<string, string> values) => new ConfigurationBuilder()
        .AddInMemoryCollection(values.Select(pair => KeyValuePair.Create(pair.Key, (string?)pair.Value)))
        .Build().GetSection(SiloSettings.Section);

    private static Dictionary<string, string> Empty() => new(StringComparer.OrdinalIgnoreCase);
}
