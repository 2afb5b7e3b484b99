using System.Text;

namespace TimeMachine.Api.Tests.Requests;

/// <summary>Invalid tags, filters and bulk operations: each is refused with 400 E001, and names its field.</summary>
internal static class BadSearches
{
    private const string Window = "due_from=1893456000000&due_to=1893456001441";

    private static readonly string[] Tags =
    [
        "1", "[]", "\"a=1\"", """{"a":1}""", """{"a":null}""", """{"a":{}}""", """{"a":["1"]}""", """{"":"1"}""",
        """{"a":""}""", """{"a=":"1"}""", """{"é":"1"}""", """{"a":"1,2"}""", """{"a":"\u0000"}""",
        """{"a":"\ud800"}""", """{"\ud800":"1"}""", """{"a":"1","a":"2"}""", $$"""{"{{new string('a', 65)}}":"1"}""",
        $$"""{"a":"{{new string('1', 129)}}"}""",
        $"{{{string.Join(',', Enumerable.Range(0, 9).Select(number => $"\"{number}\":\"1\""))}}}",
    ];

    private static readonly (string Target, string Field)[] Queries =
    [
        ("/job/shop?collection=", "collection"), ("/job/shop?route=%00", "route"), ("/job/shop?state=", "state"),
        ("/job/shop?state=dead,", "state"), ("/job/shop?state=Dead", "state"), ("/job/shop?id_prefix=", "id_prefix"),
        ("/job/shop?state=dead&state=unknown", "state"), ("/job/shop?idprefix=a", "idprefix"),
        ("/job/shop?tags=", "tags"), ("/job/shop?tags=a", "tags"), ("/job/shop?tags=a=", "tags"),
        ("/job/shop?tags=a=1,a=2", "tags"), ("/job/shop?tags=a=1,b=1,c=1,d=1,e=1,f=1,g=1,h=1,i=1", "tags"),
        ("/job/shop?due_from=soon", "due_from"), ("/job/shop?due_from=-1", "due_from"),
        ("/job/shop?due_to=1893456000", "due_to"), ("/job/shop?due_to=9223372036854775807", "due_to"),
        ("/job/shop?due_to=0", "due_to"), ("/job/shop?finished_from=2030-01-01T00:00", "finished_from"),
        ("/job/shop?finished_from=1893456000000&finished_to=1893456000000", "finished_to"),
        ("/job/shop?limit=1001", "limit"), ("/count/shop/routes?state=dead", "state"),
        ("/count/shop?limit=1", "limit"), ("/count/shop?finished_to=x", "finished_to"),
        ("/job/shop?reason=", "reason"), ("/count/shop/reasons?reason=a%0Ab", "reason"),
        ($"/count/shop?reason={new string('a', 257)}", "reason"), ("/event/shop?reason=a", "reason"),
        ("/count/shop/due?due_to=1893456000000&step_ms=1", "due_from"),
        ("/count/shop/due?due_from=1893456000000&step_ms=1", "due_to"), ($"/count/shop/due?{Window}", "step_ms"),
        ($"/count/shop/due?{Window}&step_ms=0", "step_ms"), ($"/count/shop/due?{Window}&step_ms=1", "step_ms"),
        ($"/count/shop/due?{Window}&step_ms=1h", "step_ms"), ("/count/shop/collections?limit=0", "limit"),
        ($"/count/shop/due?{Window}&step_ms=9223372036854775807", "step_ms"),
    ];

    private static readonly (string Filter, string Field)[] Filters =
    [
        ("{}", "filter"), ("null", "filter"), ("[]", "filter"), ("\"route\"", "filter"),
        ("""{"route":null}""", "filter"), ("""{"state":"dead"}""", "state"), ("""{"route":1}""", "route"),
        ("""{"route":""}""", "route"), ("""{"route":"a","route":"b"}""", "route"),
        ("""{"collection":"\ud800"}""", "collection"), ("""{"id_prefix":""}""", "id_prefix"),
        ("""{"states":"scheduled"}""", "states"), ("""{"route":"a","states":[]}""", "states"),
        ("""{"states":[null]}""", "states"), ("""{"states":[1]}""", "states"), ("""{"states":["late"]}""", "states"),
        ("""{"states":["delivered"]}""", "states"), ("""{"route":"a","tags":{}}""", "tags"),
        ("""{"due_from":1893456000}""", "due_from"), ("""{"due_to":"tomorrow"}""", "due_to"),
        ("""{"due_from":1893456000001,"due_to":1893456000000}""", "due_to"),
        ("""{"finished_from":-1}""", "finished_from"), ("""{"finished_to":{}}""", "finished_to"),
        ("""{"reason":"a"}""", "reason"), ("""{"reason":"","states":["dead"]}""", "reason"),
        ("""{"filter":{"route":"a"}}""", "filter"), ("""{"route":"a",}""", "body"),
    ];

    private static readonly (string Body, string Field)[] Operations =
    [
        ("""{"all":true}""", "action"), ("""{"action":"Cancel","all":true}""", "action"),
        ("""{"action":"1","all":true}""", "action"), ("""{"action":"delete"}""", "filter"),
        ("""{"action":"delete","all":false}""", "filter"), ("""{"action":"delete","all":"true"}""", "all"),
        ("""{"action":"delete","all":true,"route":"a"}""", "route"),
        ("""{"action":"delete","all":true,"dryrun":true}""", "dryrun"),
        ("""{"action":"delete","all":true,"limit":0}""", "limit"),
        ("""{"action":"delete","all":true,"by_ms":1}""", "by_ms"), ("""{"action":"move","all":true}""", "by_ms"),
        ("""{"action":"move","all":true,"by_ms":0}""", "by_ms"),
        ("""{"action":"move","all":true,"by_ms":-3155760000001}""", "by_ms"),
        ("""{"action":"delete","filter":{"route":"a"},"filter":{}}""", "filter"),
    ];

    public static IEnumerable<BadRequest> All =>
    [
        .. Tags.Select(tags =>
            Post("/job/shop/timeouts", $$"""{"delay_ms":1,"route":"hook","meta":1,"tags":{{tags}}}""", "tags")),
        .. Queries.Select(row => BadRequest.Of(row.Target, $"GET {row.Target}", null, 400, "E001", row.Field)),
        .. Filters.Concat(Tags.Select(tags => (Filter: $$"""{"tags":{{tags}}}""", Field: "tags")))
            .Select(row => Post("/operation/shop", $$"""{"action":"cancel","filter":{{row.Filter}}}""", row.Field)),
        .. Operations.Select(row => Post("/operation/shop", row.Body, row.Field)),
    ];

    private static BadRequest Post(string path, string body, string field) =>
        BadRequest.Of($"{path} {body}", $"POST {path}", Encoding.UTF8.GetBytes(body), 400, "E001", field);
}
