<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- The limits of the code (docs/internals/decisions.md). There is no suppression list, and no filter may be added here. -->
<module name="Checker">
  <property name="severity" value="error"/>
  <property name="charset" value="UTF-8"/>
  <module name="FileLength">
    <property name="max" value="1000"/>
  </module>
  <module name="LineLength">
    <property name="fileExtensions" value="java"/>
    <property name="max" value="120"/>
    <property name="ignorePattern" value="^(package|import) |https?://"/>
  </module>
  <module name="TreeWalker">
    <module name="MethodLength">
      <property name="max" value="60"/>
    </module>
    <module name="ParameterNumber">
      <property name="max" value="6"/>
      <property name="tokens" value="METHOD_DEF"/>
      <!-- The signature of an overridden method may be that of a library. -->
      <property name="ignoreOverriddenMethods" value="true"/>
    </module>
    <!-- A constructor names each collaborator, so that no class needs a holder object. -->
    <module name="ParameterNumber">
      <property name="max" value="12"/>
      <property name="tokens" value="CTOR_DEF"/>
    </module>
    <module name="RecordComponentNumber">
      <property name="max" value="18"/>
    </module>
    <module name="AvoidStarImport"/>
    <module name="UnusedImports"/>
    <module name="IllegalImport">
      <property name="illegalPkgs" value="sun, jdk.internal"/>
    </module>
    <module name="OneTopLevelClass"/>
    <module name="OuterTypeFilename"/>
    <module name="MissingOverride"/>
    <module name="TypeName">
      <property name="format" value="^[A-Z][A-Za-z0-9]*(?&lt;!Manager|Util|Utils|Helper|Impl)$"/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="format" value="@Suppress\w*Warnings|CHECKSTYLE|NOSONAR|(spotless|@formatter):off|@Disabled|@NullUnmarked|castToNonNull"/>
      <property name="message" value="Do not suppress a check. Repair the cause."/>
      <property name="ignoreComments" value="true"/>
    </module>
  </module>
</module>
