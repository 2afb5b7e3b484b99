using TimeMachine.Grains.Memory;

namespace TimeMachine.Grains.Front;

/// <summary>Limits the idle activations of the grains that exist for each database or collection. Orleans keeps an
/// activation for 15 minutes, and clients choose how many names they use. These grains have no state, so the one that
/// has been idle longest is deactivated. Thread-safe.</summary>
internal sealed class IdleGrains(MemoryBudget memory) : IIncomingGrainCallFilter
{
    private static readonly DeactivationReason TooMany =
        new(DeactivationReasonCode.ApplicationRequested, "The node has too many idle grains.");

    private readonly Lock _gate = new();
    private readonly LinkedList<Activation> _idle = [];

    /// <summary>An activation takes about 6 KiB, so these take a third of a percent of the memory.</summary>
    private readonly long _idleMax = memory.Limit.Mib / 2;

    public Task Invoke(IIncomingGrainCallContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        var isOfName = context.Grain is IGrainWithStringKey && context.Grain.GetType().Namespace == GetType().Namespace;
        return isOfName ? InvokeCountedAsync(context) : context.Invoke();
    }

    private async Task InvokeCountedAsync(IIncomingGrainCallContext context)
    {
        var activation = Begin(context.TargetContext);
        try
        {
            await context.Invoke();
        }
        finally
        {
            End(activation);
        }
    }

    private Activation Begin(IGrainContext grain)
    {
        var activation = grain.GetComponent<Activation>() ?? new Activation(grain);
        lock (_gate)
        {
            activation.CallCount++;
            activation.Place.List?.Remove(activation.Place);
        }

        return activation;
    }

    private void End(Activation activation)
    {
        lock (_gate)
        {
            if (--activation.CallCount == 0)
            {
                _idle.AddLast(activation.Place);
            }

            // A grain with an open call is never chosen. New calls would wait for that one, which can be a long poll.
            if (_idle.Count > _idleMax)
            {
                _idle.First!.Value.Grain.Deactivate(TooMany);
                _idle.RemoveFirst();
            }
        }
    }

    private sealed class Activation
    {
        public Activation(IGrainContext grain)
        {
            Grain = grain;
            Place = new LinkedListNode<Activation>(this);
            grain.SetComponent(this);
        }

        public IGrainContext Grain { get; }

        public LinkedListNode<Activation> Place { get; }

        public int CallCount { get; set; }
    }
}
