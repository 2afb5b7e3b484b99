using System.Globalization;

namespace TimeMachine.Core.Primitives;

/// <summary>
/// Identifies the formats of messages and files. A release that adds a format gets the next level. All nodes
/// agree on one level and write nothing that needs a higher one, so that older nodes can read all they receive.
/// </summary>
/// <remarks>
/// Add a named level for each new kind of command, field or message. The written type has a property for the level that
/// it needs, and the writer checks the cluster's level first. See docs/adr/0024-a-feature-level-for-the-cluster.md.
/// </remarks>
public readonly record struct FeatureLevel(ushort Value) : IComparable<FeatureLevel>
{
    /// <summary>The level that every version reads.</summary>
    public static readonly FeatureLevel First;

    /// <summary>A deposed leader reports its open attempts to the new one. Below this level the new leader does not
    /// wait for them.</summary>
    public static readonly FeatureLevel OpenAttempts = new(1);

    /// <summary>Jobs keep the trace of the request that created them. Below this level their deliveries begin a new
    /// trace.</summary>
    public static readonly FeatureLevel Traces = new(1);

    /// <summary>The cluster stores API keys. Below this level none can be created.</summary>
    public static readonly FeatureLevel ApiKeys = new(1);

    /// <summary>Vnodes store schedules. Below this level none can be created.</summary>
    public static readonly FeatureLevel Schedules = new(1);

    /// <summary>Jobs have tags, and vnodes answer searches and run bulk operations. Below this level all of these are
    /// refused.</summary>
    public static readonly FeatureLevel Search = new(1);

    /// <summary>Routes may name a route for notifications about dead jobs. Below this level none can.</summary>
    public static readonly FeatureLevel OnDead = new(1);

    /// <summary>A batch of commands records that it was written at this level, so a command can have a new effect.
    /// </summary>
    public static readonly FeatureLevel BatchRules = new(2);

    /// <summary>A schedule keeps its newest finished jobs. Below this level it keeps those that finished last.
    /// </summary>
    public static readonly FeatureLevel KeepNewest = new(2);

    /// <summary>A bulk cancel or delete also changes a job that was moved after its start. Below this level it skips
    /// that job.</summary>
    public static readonly FeatureLevel FollowMoves = new(2);

    /// <summary>The start of a bulk operation is checked for conflicts when it is applied. Below this level two starts
    /// at the same moment can both succeed.</summary>
    public static readonly FeatureLevel CheckedStarts = new(2);

    /// <summary>A full database also refuses a redrive, a restore, and a larger version of a job or schedule. Below
    /// this level it refuses only new jobs and schedules.</summary>
    public static readonly FeatureLevel GrowthLimits = new(2);

    /// <summary>Nodes ask each other before a database reaches a limit. Below this level they only report, and each
    /// node may fill the remaining room.</summary>
    public static readonly FeatureLevel UsageChecks = new(2);

    /// <summary>One command backfills many times. Below this level each time needs its own command.</summary>
    public static readonly FeatureLevel BackfillRuns = new(2);

    /// <summary>Logs may hold entries of format 1. A migration from that format begins at this level.</summary>
    public static readonly FeatureLevel OldEntries = new(2);

    /// <summary>The plan has the time of the last backup. Below this level none is recorded.</summary>
    public static readonly FeatureLevel BackupTimes = new(3);

    /// <summary>Jobs keep the <c>tracestate</c> of their trace. Below this level it is dropped.</summary>
    public static readonly FeatureLevel TraceStates = new(3);

    /// <summary>Workers pull the jobs of a route, under leases. Below this level no such route can be created.
    /// </summary>
    public static readonly FeatureLevel Pull = new(3);

    /// <summary>Schedules may have a dialect, a calendar interval and tags, and may pause with their route. Below this
    /// level such a definition is refused.</summary>
    public static readonly FeatureLevel ScheduleOptions = new(3);

    /// <summary>A new timetable has no times before its update, a new zone repeats no local time, and jitter delays no
    /// job beyond the end. Below this level each of these can happen.</summary>
    public static readonly FeatureLevel ScheduleBounds = new(3);

    /// <summary>Attempts keep a response and a trace, and delivered jobs can be kept and replayed. Below this level
    /// the settings for them and a replay are refused.</summary>
    public static readonly FeatureLevel History = new(3);

    /// <summary>A job can be replaced on the condition that it still waits. Below this level that is refused.</summary>
    public static readonly FeatureLevel Edits = new(3);

    /// <summary>Idle groups share one pulse for each pair of nodes. Below this level each sends heartbeats.</summary>
    public static readonly FeatureLevel Pulses = new(3);

    /// <summary>Nodes report their links to each other, and leaders move to nodes that all can reach. Below this level
    /// a broken link can delay jobs for as long as it lasts.</summary>
    public static readonly FeatureLevel Contacts = new(4);

    /// <summary>A worker can confirm that a job has arrived before it begins. Below this level a job that is lost on
    /// its way waits for its first lease.</summary>
    public static readonly FeatureLevel Receipts = new(4);

    /// <summary>Dead and unknown jobs can be counted and selected by their reasons. Below this level that is refused.
    /// </summary>
    public static readonly FeatureLevel Reasons = new(4);

    /// <summary>Backups record the vnode of each job, and a restored job keeps it in its <c>webhook-id</c>. Below this
    /// level a restore with another number of vnodes changes that id.</summary>
    public static readonly FeatureLevel Origins = new(4);

    /// <summary>A recovery's report counts the entries that the survivors have not applied.</summary>
    public static readonly FeatureLevel UnappliedCounts = new(4);

    /// <summary>Workers give their names, the types and stacks of errors, and progress. They can postpone and decline
    /// jobs. Below this level the names are dropped, and the rest is refused.</summary>
    public static readonly FeatureLevel WorkDetails = new(4);

    /// <summary>A pull route can limit its running jobs. Below this level that is refused.</summary>
    public static readonly FeatureLevel PullConcurrency = new(4);

    /// <summary>Jobs can have lanes, and can be given up. Below this level both are refused.</summary>
    public static readonly FeatureLevel Lanes = new(4);

    /// <summary>A job can be replaced during its attempt. Below this level that is refused.</summary>
    public static readonly FeatureLevel Debounce = new(4);

    /// <summary>Routes can have opening hours. Below this level they are refused.</summary>
    public static readonly FeatureLevel OpeningHours = new(4);

    /// <summary>Schedules can send an alert, and record their last success. Below this level an alert is refused.
    /// </summary>
    public static readonly FeatureLevel Alerts = new(4);

    /// <summary>Vnodes count the coming jobs of their schedules. Below this level a forecast is refused.</summary>
    public static readonly FeatureLevel Forecasts = new(4);

    /// <summary>A bulk operation names who has started it. Below this level the name is dropped.</summary>
    public static readonly FeatureLevel Starters = new(4);

    /// <summary>A lane keeps its order through clock steps, moves and bulk operations, and its gap covers retries.
    /// Below this level it does neither.</summary>
    public static readonly FeatureLevel LaneOrder = new(5);

    /// <summary>An operator can set a lane's limits, and a job can leave them as they are. Below this level the first
    /// is refused, and each job sets the limits.</summary>
    public static readonly FeatureLevel LaneLimits = new(5);

    /// <summary>A search finds a lane's job by its id without the key. Below this level that is refused.</summary>
    public static readonly FeatureLevel LaneIds = new(5);

    /// <summary>A debounce keeps unfinished work and the earliest limit of a wait, and searches see successors. Below
    /// this level a successor replaces its job after any attempt.</summary>
    public static readonly FeatureLevel KeptWork = new(5);

    /// <summary>A postponement renews the attempts of a job. Below this level earlier failures still count.</summary>
    public static readonly FeatureLevel RenewedAttempts = new(5);

    /// <summary>Only open time counts towards a schedule's alert, and an alert can report its end. Below this level
    /// all time counts, and such a report is refused.</summary>
    public static readonly FeatureLevel OpenAlerts = new(5);

    /// <summary>An empty database can be deleted, and a removed node can be forgotten. Below this level both are
    /// refused.</summary>
    public static readonly FeatureLevel Removals = new(5);

    /// <summary>The sums of finished jobs are rows. Below this level they stay in memory for the whole retention.
    /// </summary>
    public static readonly FeatureLevel StoredSums = new(5);

    /// <summary>Retention catches up once the clock is steady, and goes on after it has fallen. Below this level it
    /// gains at most an hour in ten minutes, and waits for a clock that has fallen.</summary>
    public static readonly FeatureLevel RetentionClock = new(5);

    /// <summary>A replica with damaged rows goes on voting, and gets new rows from its leader. Below this level it
    /// ends, and a new replica replaces it.</summary>
    public static readonly FeatureLevel Repairs = new(5);

    /// <summary>A node reports problems of its certificates. Below this level it only logs them.</summary>
    public static readonly FeatureLevel CertificateReports = new(5);

    /// <summary>A change of the plan is announced to the nodes. Below this level they read the plan every second.
    /// </summary>
    public static readonly FeatureLevel PlanNews = new(5);

    /// <summary>Replicas compare their content hashes. Below this level they do not.</summary>
    public static readonly FeatureLevel Comparisons = new(5);

    /// <summary>Retries and schedules follow a clock that was set back. Below this level they wait until it has reached
    /// their times again.</summary>
    public static readonly FeatureLevel Corrections = new(5);

    /// <summary>Each finished job keeps its last attempt, and a worker can name the trace of an attempt. Below this
    /// level a job loses all attempts with its meta, and that trace is dropped.</summary>
    public static readonly FeatureLevel LastAttempts = new(5);

    /// <summary>Nodes report their workers to each other. Below this level the list of workers is refused.</summary>
    public static readonly FeatureLevel WorkerLists = new(5);

    /// <summary>A node reports a problem of its backups to the other nodes. Below this level only its own health
    /// shows it.</summary>
    public static readonly FeatureLevel BackupReports = new(6);

    /// <summary>Nodes compare the speed of their disks, and report which one is slow. Below this level only a very slow
    /// disk moves leaders.</summary>
    public static readonly FeatureLevel DiskWaits = new(6);

    /// <summary>The attempts of a pull route can run without a time limit. Below this level that is refused.</summary>
    public static readonly FeatureLevel UnlimitedAttempts = new(6);

    /// <summary>A claim names the process of its worker on a local node. Below this level it is left out.</summary>
    public static readonly FeatureLevel WorkerProcesses = new(6);

    /// <summary>A schedule's newer run can replace one that waits for a retry. Below this level that is refused.
    /// </summary>
    public static readonly FeatureLevel ReplacedRuns = new(6);

    /// <summary>A running job shows when its attempt began. Below this level that is left out.</summary>
    public static readonly FeatureLevel AttemptStarts = new(6);

    /// <summary>One request can wait for the jobs of many routes. Below this level that is refused.</summary>
    public static readonly FeatureLevel Watches = new(6);

    /// <summary>Groups remember what they have lost, a restore can fill only that, and jobs can be in doubt. Below this
    /// level such a restore is refused.</summary>
    public static readonly FeatureLevel Doubts = new(6);

    /// <summary>A time from a clock that was far ahead delays no other job of its lane. Below this level it can.
    /// </summary>
    public static readonly FeatureLevel ConfinedTimes = new(6);

    /// <summary>A retry frees its lane at once if another route has taken the name of its own. Below this level it does
    /// so when it is due.</summary>
    public static readonly FeatureLevel ReplacedRoutes = new(6);

    /// <summary>A node counts its recent sends, and the permit records cover the rate that cools down. Below this level
    /// all rate that a busy node gives up cools down, and all free rate after an election of the system group.
    /// </summary>
    public static readonly FeatureLevel Cooldowns = new(6);

    /// <summary>Finished bulk operations and the fences of deleted routes expire. Below this level they stay until
    /// newer ones replace them.</summary>
    public static readonly FeatureLevel Leftovers = new(6);

    /// <summary>The cluster stores more than 1,000 API keys. Below this level further ones are refused.</summary>
    public static readonly FeatureLevel ManyKeys = new(7);

    /// <summary>A route shows that a restore has paused it. Below this level it looks like an operator's pause.
    /// </summary>
    public static readonly FeatureLevel RestorePauses = new(7);

    /// <summary>The databases with dead or unknown jobs can be listed. Below this level that is refused.</summary>
    public static readonly FeatureLevel Undecided = new(7);

    /// <summary>A separate REST process reads only the keys that have changed. Below this level it reads all.</summary>
    public static readonly FeatureLevel KeyChanges = new(7);

    /// <summary>The highest level that this version reads.</summary>
    public static readonly FeatureLevel Newest = new(7);

    /// <summary>Returns the higher of this level and that of a feature, if the feature is used.</summary>
    public FeatureLevel With(FeatureLevel feature, bool isUsed) => isUsed && feature > this ? feature : this;

    public int CompareTo(FeatureLevel other) => Value.CompareTo(other.Value);

    public static bool operator <(FeatureLevel left, FeatureLevel right) => left.Value < right.Value;

    public static bool operator >(FeatureLevel left, FeatureLevel right) => left.Value > right.Value;

    public static bool operator <=(FeatureLevel left, FeatureLevel right) => left.Value <= right.Value;

    public static bool operator >=(FeatureLevel left, FeatureLevel right) => left.Value >= right.Value;

    public override string ToString() => Value.ToString(NumberFormatInfo.InvariantInfo);
}
