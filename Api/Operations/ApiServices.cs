using TimeMachine.Api.Access;
using TimeMachine.Api.Http;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Operations;

/// <summary>What operations are done with.</summary>
internal sealed record ApiServices(
    IGrainFactory Grains, IJobCalls Jobs, IReadiness Readiness, TimeProvider Clock, BodyBudget Bodies, KeyRing Keys);
