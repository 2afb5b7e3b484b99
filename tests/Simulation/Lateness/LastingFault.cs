namespace TimeMachine.Simulation.Lateness;

/// <summary>The faults that a run may leave unrepaired.</summary>
internal enum LastingFault
{
    CutLink,
    OneWayLink,
    SlowDisk,
    HungDisk,
    FullDisk,
    FrozenNode,
    DeadNode,
    WrongClock,
}
