namespace TimeMachine.Api.Endpoints.Cluster;

internal sealed partial record ClusterConfigurationRequest
{
    private long? _shards;

    /// <summary>The deprecated name of <c>vnodes</c>.</summary>
    [Obsolete("Use Vnodes.")]
    [Range(1, Limits.VNodesMax), JsonPropertyOrder(1)]
    public long? Shards
    {
        get => _shards;
        set => _shards = value;
    }

    /// <summary>Reads the number of vnodes under either name. Returns the error if it is missing or ambiguous.
    /// </summary>
    public ErrorReply? ReadVNodes(out int count)
    {
        count = (int)(Vnodes ?? _shards ?? 0);
        return count == 0 ? InvalidField.Because("vnodes", "is required")
            : (_shards ?? count) != count
                ? InvalidField.Because("shards", "is the deprecated name of vnodes, and their values differ")
            : null;
    }
}
