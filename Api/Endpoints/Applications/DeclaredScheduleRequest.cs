using System.Text;
using TimeMachine.Api.Endpoints.Declarations;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Applications;

/// <summary>A schedule that an application declares.</summary>
[DisplayName("a declared schedule")]
internal sealed class DeclaredScheduleRequest : DeclarationRequest
{
    /// <summary>The collection of the schedule and its jobs.</summary>
    [Required, Name]
    public string? Collection { get; set; }

    /// <summary>The data of each job, byte for byte.</summary>
    [Required]
    public RawJson Meta { get; set; }

    /// <summary>True if it is the one schedule of its collection's job type. If its id changes, it is created only
    /// after the former one has been deleted. Default: false.</summary>
    public bool? Own { get; set; }

    /// <summary>Those of <c>start_at</c>, <c>anchor_at</c> and <c>anchor_local</c> that the code computes from its
    /// clock. Such a time never replaces an earlier one, so restarts do not postpone the next run.</summary>
    public List<string?>? Relative { get; set; }

    internal override void CopyRawValues(ReadOnlySpan<byte> body)
    {
        base.CopyRawValues(body);
        Meta = Meta.CopyFrom(body);
    }

    internal override ErrorReply? Check(out WantedState? wanted)
    {
        wanted = null;
        var relative = FieldRules.Beginnings.Where(field => Relative?.Contains(field) == true).ToList();
        var refusal = NameRules.Check("schedules.id", Id) ?? NameRules.Check("schedules.collection", Collection)
            ?? (Collection == ReservedNames.Declarations
                ? InvalidField.Because("schedules.collection", "is reserved")
                : null)
            ?? (Meta.Bytes.IsEmpty ? InvalidField.Because("schedules.meta", "is required") : null)
            ?? (relative.Count < Relative?.Count
                ? InvalidField.Because("schedules.relative", "may name start_at, anchor_at and anchor_local")
                : null);
        if (refusal is not null)
        {
            return refusal;
        }

        var key = DeclaredKey.OfSchedule(Collection!, Id!);
        refusal = Read(key, Fields, out var fields);
        fields["meta"] = Encoding.UTF8.GetString(Meta.Bytes.Span);
        wanted = new(key, fields, fields) { IsOwnSchedule = Own ?? false, Relative = relative };
        return refusal;
    }
}
