using System.Collections.Concurrent;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Tests.Fakes;

/// <summary>Stores schedules, and computes no times. The tests of the clients use the product's own grain.</summary>
internal sealed class FakeSchedules(FakeCluster cluster) : ISchedulesGrain
{
    private readonly ConcurrentDictionary<string, Schedule> _schedules = new();

    public Task<ScheduleReply> CreateAsync(ScheduleSpec schedule, RequestOptions? options = null) => PutAsync(schedule);

    public Task<ScheduleReply> PutAsync(ScheduleSpec schedule, RequestOptions? options = null)
    {
        var isNew = !_schedules.ContainsKey(schedule.Id);
        _schedules[schedule.Id] = new Schedule { Spec = schedule, Version = cluster.NextIndex() };
        return Task.FromResult(Find(schedule.Id) with { IsNew = isNew });
    }

    public Task<ScheduleReply> GetAsync(string id) => Task.FromResult(Find(id));

    public Task<SchedulePage> ListAsync(PageQuery query) =>
        Task.FromResult(new SchedulePage { Schedules = [.. _schedules.Values] });

    public Task<SchedulePage> ListAllAsync(PageQuery query) => ListAsync(query);

    public Task<ScheduleReply> DeleteAsync(string id, RequestOptions? options = null)
    {
        var found = GetAsync(id);
        _schedules.TryRemove(id, out _);
        return found;
    }

    public Task<ScheduleReply> PauseAsync(string id, RequestOptions? options = null) => GetAsync(id);

    public Task<ScheduleReply> ResumeAsync(string id, RequestOptions? options = null) => GetAsync(id);

    public Task<JobReply> RunAsync(string id, RequestOptions? options = null) =>
        Task.FromResult(new JobReply { Error = Find(id).Error, Id = id, State = JobStatus.Scheduled });

    public Task<BackfillReply> BackfillAsync(string id, ScheduleRange range) =>
        Task.FromResult(new BackfillReply { Error = Find(id).Error });

    public Task<PreviewReply> PreviewAsync(ScheduleTiming timing, int limit = 10, long? afterMs = null) =>
        Task.FromResult(new PreviewReply());

    private ScheduleReply Find(string id) => _schedules.TryGetValue(id, out var schedule)
        ? new ScheduleReply { Schedule = schedule, Version = schedule.Version }
        : new ScheduleReply { Error = new ErrorReply(ErrorCodes.ScheduleNotFound, "There is no such schedule.") };
}
