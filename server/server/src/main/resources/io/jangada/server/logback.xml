<configuration>
  <!-- One line for each event, to stderr. Server processes set jangada.log.level to INFO; client commands stay quiet. -->
  <conversionRule conversionWord="safeMessage" class="io.jangada.server.observe.SafeMessage"/>
  <turboFilter class="io.jangada.server.observe.LibraryAdvice"/>
  <turboFilter class="io.jangada.server.observe.RepetitionLimit"/>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0}: %safeMessage</pattern>
    </encoder>
  </appender>
  <logger name="io.grpc" level="WARN"/>
  <logger name="io.netty" level="WARN"/>
  <!-- Its lines can contain credentials. S3Errors reports its failures. -->
  <logger name="software.amazon" level="OFF"/>
  <!-- Changes of role and leader are logged by StatusLog, with the members' names. -->
  <logger name="io.jangada.node.loop.NodeLoop" level="WARN"/>
  <!-- Its advice is for users of the library. StatusLog names the commands of the server. -->
  <logger name="io.jangada.node.loop.LoopReports.Rejection" level="OFF"/>
  <root level="${jangada.log.level:-ERROR}">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
