using Orleans.Serialization.Invocation;
using TimeMachine.Api.Http;

namespace TimeMachine.Api.Access;

/// <summary>Applies the scopes of a key to the grains of the contract, as to the same operations of REST.</summary>
internal static class GrainScopes
{
    public static async Task InvokeAsync(Caller caller, IIncomingGrainCallContext call)
    {
        var request = call.Request;
        var argument = request.GetArgumentCount() > 0 ? request.GetArgument(0) : null;
        var needed = NeededFor(request.GetInterfaceType(), request.GetMethodName(), $"{call.TargetId.Key}", argument);
        foreach (var scope in needed)
        {
            if (!caller.Allows(scope))
            {
                GrainRefusal.Set(call, scope.ToRefusal());
                return;
            }
        }

        // A key must not create or restore a key that outlives it.
        if (caller.ExpiresAtMs is { } endMs && argument is ApiKeySpec key && (key.ExpiresAtMs ?? long.MaxValue) > endMs)
        {
            GrainRefusal.Set(call, Refusals.KeyTooLong(endMs));
            return;
        }

        if (argument is RestoreSpec page && (page.KeysExpireAtMs ?? long.MaxValue) > caller.ExpiresAtMs)
        {
            request.SetArgument(0, page with { KeysExpireAtMs = caller.ExpiresAtMs });
        }

        await call.Invoke();
        if (needed is [{ Scope: ApiScope.Write or ApiScope.Admin } change] && call.Result is Reply reply
            && !caller.Allows(change with { Scope = ApiScope.Read }))
        {
            call.Result = WithoutStoredData(WithoutWarningOfStoredJob(reply, request));
        }

        if (call.Result is DatabaseReply { Warning: not null } put
            && !caller.Allows(KeyScope.Of(ApiScope.Read, put.Name)))
        {
            call.Result = put with { Warning = null };
        }
    }

    /// <summary>Returns the scopes that a call needs. A method that is not named here counts as a change, and a grain
    /// that is not named here needs all scopes.</summary>
    public static KeyScope[] NeededFor(Type grain, string method, string grainKey, object? firstArgument)
    {
        var isRead = method is "GetAsync" or "ListAsync" or nameof(ISchedulesGrain.ListAllAsync)
            or nameof(ISchedulesGrain.ListOverdueAsync) or nameof(IJobsGrain.GetLaneAsync)
            or nameof(IDatabasesGrain.ListUndecidedAsync)
            or nameof(ISchedulesGrain.PreviewAsync) or nameof(IClusterGrain.DescribeAsync)
            or nameof(IClusterGrain.CheckHealthAsync) or nameof(IClusterGrain.CheckStopAsync);
        return grain.Name switch
        {
            nameof(IJobsGrain) or nameof(ISchedulesGrain) =>
                [KeyScope.Of(isRead ? ApiScope.Read : ApiScope.Write, CollectionName.Parse(grainKey).Database)],
            nameof(IBulkGrain) when firstArgument is BulkSpec { IsDryRun: true } =>
                [KeyScope.Of(ApiScope.Write, grainKey), KeyScope.Of(ApiScope.Read, grainKey)],
            nameof(IBulkGrain) => [KeyScope.Of(isRead ? ApiScope.Read : ApiScope.Write, grainKey)],
            nameof(IRoutesGrain) => [KeyScope.Of(isRead ? ApiScope.Read : ApiScope.Admin, grainKey)],
            nameof(ISearchGrain) or nameof(IActivityGrain) or nameof(IWorkerListGrain) =>
                [KeyScope.Of(ApiScope.Read, grainKey)],
            nameof(IWorkersGrain) or nameof(IWatchGrain) => [KeyScope.Of(ApiScope.Work, grainKey)],
            nameof(IDatabasesGrain) when method == nameof(IDatabasesGrain.GetAsync) =>
                [KeyScope.Of(ApiScope.Read, firstArgument as string)],
            nameof(IDatabasesGrain) or nameof(IClusterGrain) =>
                [KeyScope.Of(isRead ? ApiScope.ClusterRead : ApiScope.ClusterAdmin, database: null)],
            _ => [.. Caller.Anybody.Scopes],
        };
    }

    private static Reply WithoutWarningOfStoredJob(Reply reply, IInvokable request)
    {
        var isOfStored = request.GetInterfaceType() == typeof(ISchedulesGrain) || request.GetMethodName()
            is nameof(IJobsGrain.MoveAsync) or nameof(IJobsGrain.RedriveAsync) or nameof(IJobsGrain.ReplayAsync);
        return isOfStored && reply is JobReply job ? job with { Warning = null } : reply;
    }

    /// <summary>Leaves the result of a change, and removes what others may have stored.</summary>
    private static Reply WithoutStoredData(Reply reply)
    {
        var reduced = reply switch
        {
            BatchReply batch => batch with { Jobs = [.. batch.Jobs.Select(job => (JobReply)WithoutStoredData(job))] },
            ScheduleReply schedule => schedule with { Schedule = null },
            LaneReply { Lane: { } lane } one => one with
            {
                Lane = lane with { WaitingCount = 0, HolderCount = 0, Blocker = null, WaitingSinceMs = null },
            },
            RouteReply route => StoredWarnings.Hide(route) with { UnfinishedCount = 0 },
            BackfillReply { Error: { } range } => reply with
            {
                Error = range with { Details = range.Details.Remove("suggestion") },
            },
            BackfillReply backfill => backfill with { FilledCount = 0, Warning = null },
            BulkReply { Operation: { } operation } bulk => bulk with
            {
                Operation = new BulkOperation
                {
                    Id = operation.Id,
                    Database = operation.Database,
                    Action = operation.Action,
                    State = operation.State,
                    Selector = new JobSelector(),
                },
            },
            _ => reply,
        };
        return reduced.Error is { } error ? reduced with { Error = WithoutReadAttribute.Reduce(error) } : reduced;
    }
}
