namespace TimeMachine.Grains.Lifecycle;

/// <summary>The work of the <see cref="NodeSteps"/> that belong to the node's own process. That list describes each
/// step, and alone decides their order. The interface exists because the process depends on this project.</summary>
public interface INodeProcess
{
    /// <summary>Available from <see cref="BuildServicesAsync"/> until <see cref="DisposeServicesAsync"/>.</summary>
    public IServiceProvider Services { get; }

    public Task OpenPortAsync(CancellationToken token);

    public Task ClosePortAsync();

    public Task ReadPlanAsync(CancellationToken token);

    public Task BuildServicesAsync();

    public Task DisposeServicesAsync();

    public Task CheckMembersAsync(CancellationToken token);

    public Task JoinAsync(CancellationToken token);

    public Task LeaveAsync();

    public Task StartSqlRepairAsync();

    public Task StopSqlRepairAsync(CancellationToken hurry);

    public Task AnnounceRestAsync();

    public Task CloseRestAsync(CancellationToken hurry);

    public Task StartPlanCopyAsync();

    public Task StopPlanCopyAsync(CancellationToken hurry);

    public Task EndTrafficAsync(CancellationToken hurry);
}
