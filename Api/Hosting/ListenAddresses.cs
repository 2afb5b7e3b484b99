namespace TimeMachine.Api.Hosting;

/// <summary>Finds the addresses that Kestrel will listen on.</summary>
internal static class ListenAddresses
{
    private static readonly char[] Between = [';', ' '];

    /// <summary>Reads all of Kestrel's address settings. Returns <paramref name="otherwise"/> if none is set.</summary>
    public static IReadOnlyList<string> Of(IConfiguration configuration, string otherwise)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        string[] addresses =
        [
            .. Split(configuration["urls"]),
            .. Split(configuration["http_ports"]).Select(port => $"http://*:{port}"),
            .. Split(configuration["https_ports"]).Select(port => $"https://*:{port}"),
            .. configuration.GetSection("Kestrel:Endpoints").GetChildren()
                .Select(endpoint => endpoint["Url"]).OfType<string>(),
        ];
        return addresses.Length == 0 ? [otherwise] : addresses;
    }

    private static string[] Split(string? setting) =>
        setting?.Split(Between, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) ?? [];
}
