namespace TimeMachine.Client;

/// <summary>The result of a cancel. Only <see cref="Won"/> guarantees that the recipient never gets the job.</summary>
public enum CancelOutcome
{
    /// <summary>No job has this id. It was never scheduled, or it finished long ago.</summary>
    NotFound,

    /// <summary>The job was never sent, and never will be.</summary>
    Won,

    /// <summary>A request may have been sent, and may still arrive. There will be no further one.</summary>
    Stopped,

    /// <summary>The cancel was too late: the job has succeeded.</summary>
    /// <remarks>Its JSON has the word of REST, because jobs may have stored it.</remarks>
    [JsonStringEnumMemberName("Delivered"), FormerName("delivered")]
    Succeeded,

    /// <summary>An earlier call has cancelled the job. That call may have been too late.</summary>
    AlreadyCancelled,

    /// <summary>The job had expired.</summary>
    Expired,

    /// <summary>The job was dead or unknown. Now it cannot be redriven.</summary>
    Erased,
}

internal sealed record CancelResponse(
    [property: JsonConverter(typeof(JsonStringEnumConverter<CancelOutcome>))] CancelOutcome Outcome);
