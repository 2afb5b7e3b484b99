using System.Collections.Concurrent;

namespace TimeMachine.Clients.Tests.Silos;

/// <summary>The ticks and jobs that have reached grains.</summary>
public sealed class Rings : ConcurrentQueue<(string Text, TickStatus Status)>;
