using TimeMachine.Api.Endpoints.Declarations;
using TimeMachine.Api.Http;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Applications;

/// <summary>An instance of an application, and all that its code declares.</summary>
[DisplayName("an application")]
internal sealed class ApplicationRequest : IJsonBody<ApplicationRequest>, IHasRawValues
{
    public const int BytesMax = 8 * 1024 * 1024;

    /// <summary>More JSON tokens than the longest valid list of declarations has.</summary>
    public const int ListTokensMax = 20 * Limits.DeclarationsMax;

    /// <summary>A random id that this process keeps while it runs.</summary>
    /// <example>swagger</example>
    [Required, Name]
    public string? Instance { get; set; }

    /// <summary>Identifies the program's files. With <c>default_name</c>, instances of one version that declare
    /// different things are roles.</summary>
    [Name]
    public string? Version { get; set; }

    /// <summary>True if nobody has chosen the application's name, so that other roles or programs may have it too.
    /// Default: false.</summary>
    public bool? DefaultName { get; set; }

    /// <summary><c>routes</c> applies only the routes, and <c>starting</c> applies everything. <c>started</c> also
    /// removes what no running version declares. <c>running</c> keeps the declarations in force. <c>stopped</c> says
    /// that the instance has ended, and needs no declarations. Default: <c>started</c>.</summary>
    [AllowedValues("routes", "starting", "started", "running", "stopped")]
    public string? Phase { get; set; }

    /// <summary>The routes.</summary>
    [MaxLength(Limits.DeclarationsMax)]
    public List<DeclaredRouteRequest?>? Routes { get; set; }

    /// <summary>The schedules.</summary>
    [MaxLength(Limits.DeclarationsMax)]
    public List<DeclaredScheduleRequest?>? Schedules { get; set; }

    /// <summary>The schedules that the instance has put by other requests, as <c>/COLLECTION/ID</c>, percent-encoded.
    /// They stay, and no longer count as declared.</summary>
    [MaxLength(Limits.DeclarationsMax)]
    public List<string?>? PutSchedules { get; set; }

    /// <summary>The <c>seen</c> of the instance's previous response.</summary>
    public string? Seen { get; set; }

    /// <summary>The milliseconds since the previous response. Send 0 after a failed request, so that an outage does not
    /// count as the silence of other instances. Default: 0.</summary>
    [Range(0, int.MaxValue)]
    public long? WaitedMs { get; set; }

    /// <summary>When the instance began its start, in milliseconds since 1970. A local node that has started since then
    /// cancels the waiting jobs that it has created for a removed schedule. Other nodes ignore it.</summary>
    [Range(0, long.MaxValue)]
    public long? BeganAt { get; set; }

    public void CopyRawValues(ReadOnlySpan<byte> body)
    {
        foreach (var declaration in All)
        {
            declaration?.CopyRawValues(body);
        }
    }

    /// <summary>Converts the declarations, and returns why the request is invalid, or null.</summary>
    internal ErrorReply? Check(out List<WantedState> wanted)
    {
        wanted = [];
        var refusal = NameRules.Check("instance", Instance)
            ?? (Version is null ? null : NameRules.Check("version", Version))
            ?? Refusals.CheckCount("routes", Routes?.Count, 0, Limits.DeclarationsMax)
            ?? Refusals.CheckCount("schedules", Schedules?.Count, 0, Limits.DeclarationsMax)
            ?? Refusals.CheckCount("put_schedules", PutSchedules?.Count, 0, Limits.DeclarationsMax);
        var keys = new HashSet<DeclaredKey>();
        foreach (var declaration in refusal is null ? All : [])
        {
            if (declaration is null)
            {
                return InvalidField.Because("body", "must have no null among its routes and schedules");
            }

            if (declaration.Check(out var state) is { } invalid)
            {
                return invalid;
            }

            if (!keys.Add(state!.Key))
            {
                return InvalidField.Because("body", $"declares the {state.Key.Name} twice");
            }

            wanted.Add(state);
        }

        return refusal;
    }

    private IEnumerable<DeclarationRequest?> All => (Routes ?? []).Concat<DeclarationRequest?>(Schedules ?? []);
}
