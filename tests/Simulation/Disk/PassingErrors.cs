namespace TimeMachine.Simulation.Disk;

/// <summary>Lets a machine's file operations fail for a while, as a lack of descriptors or a loose cable does.
/// </summary>
public sealed class PassingErrors
{
    /// <summary>One use of the product's own files consists of many file operations.</summary>
    private const int FileOperationsPerUse = 8;

    private SplitMix64 _draws;
    private DiskUses _failing;
    private DiskUses _current;
    private int _oneIn;

    /// <summary>Whether operations may fail.</summary>
    public bool IsOn => _failing != DiskUses.None;

    /// <summary>Whether the product runs. The checkers and the nemesis use the same disks, and meet no errors.
    /// </summary>
    public bool IsArmed { get; set; }

    /// <summary>Suspends the errors until the result is disposed of, so that a check can read rows.</summary>
    public Disarmed Disarm()
    {
        var disarmed = new Disarmed(this, IsArmed);
        IsArmed = false;
        return disarmed;
    }

    /// <summary>Lets one in <paramref name="oneIn"/> of these uses fail.</summary>
    public void Begin(DiskUses failing, int oneIn, ulong seed) =>
        (_failing, _oneIn, _draws) = (failing, oneIn, new SplitMix64(seed));

    /// <summary>Ends the errors.</summary>
    public void End() => _failing = DiskUses.None;

    /// <summary>Called before each use of the disks.</summary>
    /// <exception cref="IOException">It fails.</exception>
    public void Meet(DiskUses use)
    {
        _current = use;
        FailOneIn(_oneIn);
    }

    /// <summary>Called before each file operation within a use.</summary>
    /// <exception cref="IOException">It fails.</exception>
    public void MeetFile() => FailOneIn(_oneIn * FileOperationsPerUse);

    private void FailOneIn(int count)
    {
        if (IsArmed && (_failing & _current) != DiskUses.None && _draws.Below(count) == 0)
        {
            throw new PassingErrorException(_current);
        }
    }

    /// <summary>See <see cref="Disarm"/>.</summary>
    public readonly ref struct Disarmed(PassingErrors errors, bool wasArmed)
    {
        /// <summary>Restores <see cref="IsArmed"/>.</summary>
        public void Dispose() => errors.IsArmed = wasArmed;
    }
}
