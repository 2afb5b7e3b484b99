using System.Collections.Concurrent;

namespace TimeMachine.Clients.Tests.Typed;

/// <summary>The objects that have reached handlers and grains.</summary>
public sealed class Inbox : ConcurrentQueue<object?>;
