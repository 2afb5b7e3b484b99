// The types are generated from the OpenAPI document, so a change of the REST interface fails the console's build.
import type { components, paths } from "../../../Clients/TypeScript/src/schema";

type Schemas = components["schemas"];

export type { paths };
export type Activity = Schemas["Activity"];
export type Attempt = Schemas["Attempt"];
export type Caller = Schemas["Caller"];
export type Issuer = Schemas["SignIn"];
export type Cluster = Schemas["Cluster"];
export type ClusterHealth = Schemas["ClusterHealth"];
export type ClusterNode = Schemas["Node"];
export type Database = Schemas["Database"];
export type Forecast = Schemas["Forecast"];
export type Hours = NonNullable<Route["hours"]>;
export type Job = Schemas["Job"];
export type JobEvent = Schemas["JobEvent"];
export type JobState = Schemas["JobState"];
export type Key = Schemas["Key"];
export type Lane = Schemas["Lane"];
export type LaneSpec = Schemas["LaneSpec"];
export type LaneSummary = Schemas["LaneSummary"];
export type LinkTemplates = Schemas["Links"];
export type ListedWorker = Schemas["ListedWorker"];
export type OpenReplica = Schemas["OpenReplica"];
export type Operation = Schemas["Operation"];
export type OperationChange = Schemas["OperationChange"];
export type OperationSpec = Schemas["OperationSpec"];
export type Problem = Schemas["Problem"];
export type ReasonCounts = Schemas["ReasonCounts"];
export type Route = Schemas["Route"];
export type RouteForecast = Schemas["RouteForecast"];
export type RoutePatch = Schemas["RoutePatch"];
export type Schedule = Schemas["Schedule"];
export type SchedulePatch = Schemas["SchedulePatch"];
export type VNode = Schemas["VNode"];

export type Action = Operation["action"];
export type States = Record<JobState, number>;
export type RouteActivity = Activity["routes"][number];
export type JobQuery = NonNullable<paths["/job/{db}"]["get"]["parameters"]["query"]>;

export const jobStates: JobState[] =
  ["scheduled", "claimed", "retrying", "delivered", "dead", "unknown", "cancelled", "expired"];

/** The timeout_ms of a pull route whose attempts have no time limit. */
export const noTimeout = -1;
