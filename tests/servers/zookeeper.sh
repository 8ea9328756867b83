#!/bin/sh
# Starts one member of a ZooKeeper ensemble, from Debian's libzookeeper-java.
mkdir -p data
echo "$SIM_ID" >data/myid
printf '%s\n' tickTime=200 initLimit=10 syncLimit=5 dataDir=data clientPort=2181 \
  admin.enableServer=false \
  server.1=n1:2888:3888 server.2=n2:2888:3888 server.3=n3:2888:3888 >zoo.cfg
exec java -Xmx64m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData \
  -Dzookeeper.preAllocSize=64 -Dorg.slf4j.simpleLogger.defaultLogLevel=warn \
  -cp /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar \
  org.apache.zookeeper.server.quorum.QuorumPeerMain zoo.cfg
