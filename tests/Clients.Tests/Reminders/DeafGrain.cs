namespace TimeMachine.Clients.Tests.Reminders;

public interface IDeafGrain : IGrainWithStringKey;

/// <summary>A class that no longer implements <see cref="IRemindable"/>.</summary>
[GrainType("deaf")]
public sealed class DeafGrain : Grain, IDeafGrain;
