using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Tests.Cluster;

public sealed class PlanSerializerTests
{
    private const string Golden = """
        {"Plan":{"Revision":4,"VNodeCount":64,"ReplicaTarget":3,"FormedBy":"node1","IsFormed":true,
        "Nodes":[{"Id":1,"Name":"node1","IsIn":true,"Disk":7,"Batch":9}],"ShardMap":"AQI=","Level":2}}
        """;

    private const string WithTypeNames = """
        {"$id":"1","$type":"Gone.State, Gone","Plan":{"$id":"2","$type":"Gone.Plan, Gone","Revision":4,"VNodeCount":64,
        "ReplicaTarget":3,"FormedBy":"node1","IsFormed":true,"Nodes":{"$type":"Gone.List, Gone","$values":[
        {"$id":"3","$type":"Gone.Node, Gone","Id":1,"Name":"node1","IsIn":true,"Disk":7,"Batch":9}]},
        "ShardMap":{"$type":"System.Byte[], System.Private.CoreLib","$value":"AQI="},"Level":2,"Later":1}}
        """;

    [Theory]
    [InlineData(Golden)]
    [InlineData(WithTypeNames)]
    public void A_stored_plan_is_read_without_its_type_names_and_written_as_plain_JSON(string stored)
    {
        var serializer = new PlanSerializer();

        var state = serializer.Deserialize<PlanState>(new BinaryData(stored));

        Assert.Equal(Golden.ReplaceLineEndings(""), serializer.Serialize(state).ToString());
    }
}
