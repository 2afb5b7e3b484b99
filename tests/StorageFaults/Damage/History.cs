using TimeMachine.Core.Encoding;
using TimeMachine.Storage.Files;

namespace TimeMachine.StorageFaults.Damage;

/// <summary>A stopped node that has worked for a while, the ledger of its jobs, and a backup from the middle
/// of that time. Each case damages a copy.</summary>
internal sealed record History(TrialMachine Machine, Ledger Ledger, Backup Backup)
{
    /// <summary>The number of different histories.</summary>
    public const int Count = 4;

    private const long MinuteMs = TimeSpan.MillisecondsPerMinute;
    private const long HourMs = TimeSpan.MillisecondsPerHour;

    /// <summary>Makes a history. The log of number 0 reaches back to its first entry. Number 1 lasts longer than the
    /// retention of finished jobs.</summary>
    /// <exception cref="InvariantViolationException">A promise was broken without any damage.</exception>
    public static History Make(int number, string root)
    {
        var dice = new Dice((ulong)number);
        var machine = new TrialMachine(new TrialDisk(root), keepsWholeLog: number == 0);
        var pauseMs = number == 1 ? 26 * HourMs : 0;
        var ledger = new Ledger(machine.Now + pauseMs + (6 * HourMs));
        var findings = new Findings();
        Form(machine, new Recipient(ledger, findings));
        Backup? backup = null;
        foreach (var restMs in new[] { pauseMs, 0 })
        {
            var recipient = new Recipient(ledger, findings);
            using var node = new TrialNode(machine, recipient);
            node.Begin();
            new Client(node, ledger, recipient).PutRoutes();
            var workload = new Workload(node, ledger, recipient, dice);
            for (var round = 0; round < 3 + number; round++)
            {
                workload.Work((int)dice.Between(200, 600));
                workload.Rest(4 * MinuteMs);
                workload.Rest(MinuteMs);
            }

            backup ??= Backup.Take(node, ledger);
            workload.Work(200);
            workload.Rest(restMs);
            workload.LeaveAttemptsOpen();
        }

        AddFilesOfHost(machine.Disk, dice);
        return findings.IsEmpty
            ? new History(machine, ledger, backup!)
            : throw new InvariantViolationException(string.Join('\n', findings.Describe()));
    }

    public History Copy() => new(Machine.Clone(), Ledger.Clone(), Backup);

    /// <summary>Forms the node. A third of its empty stores begin in a later generation, as after a snapshot.</summary>
    private static void Form(TrialMachine machine, Recipient recipient)
    {
        using (var node = new TrialNode(machine, recipient))
        {
            node.Begin();
        }

        var disk = machine.Disk;
        foreach (var store in disk.Directories(disk.StoreDirectory).Where(static (_, index) => index % 3 == 0))
        {
            var current = new ByteWriter();
            current.U8(1);
            current.U32(2);
            current.U32(Crc32C.Of(current.Written));
            disk.DeleteDirectory(Path.Combine(store, "rows-1"));
            using var file = disk.Open(Path.Combine(store, "current"), FileOpening.Create);
            file.Write(0, current.Written);
        }
    }

    /// <summary>Writes each file twice, so that it has a version to go back to.</summary>
    private static void AddFilesOfHost(TrialDisk disk, Dice dice)
    {
        for (var version = 0; version < 2; version++)
        {
            ClusterFile.Write(disk, disk.DataDirectory, dice.Bytes(900));
            HistoryFile.Write(disk, disk.DataDirectory, dice.Bytes(9_000));
        }
    }
}
