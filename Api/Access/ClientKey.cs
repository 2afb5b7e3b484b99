namespace TimeMachine.Api.Access;

/// <summary>The API key of an Orleans client, as a node knows it.</summary>
public sealed partial class ClientKey
{
    private static readonly AsyncLocal<ClientKey?> Current = new();
    private readonly KeyMatch _match;

    internal ClientKey(KeyMatch match)
    {
        _match = match;
        IsUnlimited = IsAccepted && Caller.Anybody.Scopes.All(match.Caller!.Allows);
    }

    /// <summary>Stands for a certificate of the cluster's authority, which allows everything.</summary>
    public static ClientKey Certificate { get; } =
        new(new KeyMatch(AccessOutcome.Granted, Caller.Anybody with { Name = "certificate" }));

    /// <summary>The name of the key; empty if it is not known.</summary>
    public string Name => _match.Caller?.Name ?? "";

    /// <summary>Whether the client may connect.</summary>
    public bool IsAccepted => _match.Outcome == AccessOutcome.Granted;

    /// <summary>Whether the key is accepted and has all scopes.</summary>
    public bool IsUnlimited { get; }

    /// <summary>Whether another try would be refused too.</summary>
    public bool IsInvalid => _match.Outcome is AccessOutcome.UnknownKey or AccessOutcome.ExpiredKey;

    /// <summary>Why the client may not connect; null if it may.</summary>
    public string? Problem => _match.Outcome switch
    {
        AccessOutcome.Granted => null,
        AccessOutcome.NoKey => "the Orleans client has no API key. Its configuration must call UseApiKey",
        AccessOutcome.ExpiredKey => $"the API key {Name} of the Orleans client has expired",
        AccessOutcome.Unsure => "the API key of the Orleans client cannot be checked now",
        _ => "the API key of the Orleans client is not known here",
    };

    /// <summary>The key of the client that has made the running call of <see cref="IRestGrain"/>.</summary>
    internal static ClientKey? OfCurrentCall => Current.Value;

    internal KeyMatch Match => _match;

    /// <summary>Returns whether two accepted keys have the same scopes.</summary>
    public bool AllowsTheSameAs(ClientKey other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return _match.Caller!.Scopes.SequenceEqual(other._match.Caller!.Scopes);
    }
}
