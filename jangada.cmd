@echo off
rem Runs Jangada from this source tree on Windows: '.\jangada dev'. Needs a JDK 17 or newer and Maven.
rem Builds on first use only. After a change of the sources, run 'mvn package -Dmaven.test.skip'.
rem
rem   JANGADA_MVN   the Maven command; default: mvn
setlocal EnableExtensions DisableDelayedExpansion
call :locate
set "_target=%_root%server\cli\target"
call "%_root%deploy\windows\libexec\java.cmd"
if errorlevel 1 exit /b 2
if exist "%_target%\jangada-built" goto run

if not defined JANGADA_MVN set JANGADA_MVN=mvn
>&2 echo Building jangada-cli (first use; up to a minute, plus downloads) ...
set _skip=-Dmaven.test.skip -Dflatten.skip
pushd "%_root%"
rem Maven's script finds its folder only if its name has no quotes or is a whole path.
if exist "%JANGADA_MVN%" set JANGADA_MVN="%JANGADA_MVN%"
call %JANGADA_MVN% -q --batch-mode -pl :jangada-cli -am package %_skip% <nul >&2
if not "%errorlevel%"=="0" (
  >&2 echo jangada: The build failed. If Maven is missing, install it or set JANGADA_MVN.
  popd
  exit /b 2
)
popd
type nul >"%_target%\jangada-built"

:run
rem The folder can have jars of several versions. Maven records the version of its last build.
set "_jar="
for /f "usebackq tokens=1,2 delims==" %%a in ("%_target%\maven-archiver\pom.properties") do (
  if "%%a"=="version" set "_jar=%_target%\jangada-cli-%%b.jar"
)
if not exist "%_jar%" (
  >&2 echo jangada: There is no jar in "%_target%". Delete that folder to build again.
  exit /b 2
)
set "_command=%~1"
call "%_root%deploy\windows\libexec\options.cmd"
if errorlevel 1 exit /b 2
rem A 'call' of the archive's launcher would change percent signs and carets in the arguments.
set JANGADA_ARGUMENTS=%*
"%_java%" %_options% -jar "%_jar%" %*
exit /b %errorlevel%

rem Outside a subroutine, the path of this file is wrong if the caller has quoted its name and PATH has its folder.
:locate
set "_root=%~dp0"
