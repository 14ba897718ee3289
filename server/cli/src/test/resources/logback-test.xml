<configuration>
  <!-- Tests provoke errors on purpose; their logs would only hide real ones. -->
  <root level="OFF"/>
</configuration>
