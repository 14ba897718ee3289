@echo off
rem Runs Jangada from this source tree on Windows: '.\jangada dev'. Needs a JDK 25 or newer and Maven.
rem Builds on first use only. After a change of the sources, run 'mvn package -Dmaven.test.skip'.
rem
rem   JANGADA_MVN   the Maven command; default: mvn
setlocal EnableExtensions DisableDelayedExpansion
call :locate
set "_target=%_root%server\cli\target"
call "%_root%deploy\windows\libexec\java.cmd"
if errorlevel 1 exit /b 2
set _module=jangada-cli
set "_stamp=%_target%\jangada-built"
set "_command=%~1"
if "%_command%"=="lab" set _module=jangada-labs
if "%_command%"=="lab" set "_stamp=%_root%testing\labs\target\jangada-built"
if exist "%_stamp%" goto run

if not defined JANGADA_MVN set JANGADA_MVN=mvn
>&2 echo Building %_module% (first use; up to a minute, plus downloads) ...
set _skip=-Dmaven.test.skip -Dflatten.skip
pushd "%_root%"
rem Maven's script finds its folder only if its name has no quotes or is a whole path.
if exist "%JANGADA_MVN%" set JANGADA_MVN="%JANGADA_MVN%"
call %JANGADA_MVN% -q --batch-mode -pl :%_module% -am package %_skip% <nul >&2
if not "%errorlevel%"=="0" (
  >&2 echo jangada: The build failed. If Maven is missing, install it or set JANGADA_MVN.
  popd
  exit /b 2
)
popd
type nul >"%_stamp%"

:run
rem The folder can have jars of several versions. Maven records the version of its last build.
set "_version="
for /f "usebackq tokens=1,2 delims==" %%a in ("%_target%\maven-archiver\pom.properties") do (
  if "%%a"=="version" set "_version=%%b"
)
set "_jar=%_target%\jangada-cli-%_version%.jar"
if not exist "%_jar%" (
  >&2 echo jangada: There is no jar in "%_target%". Delete that folder to build again.
  exit /b 2
)
call "%_root%deploy\windows\libexec\options.cmd"
if errorlevel 1 exit /b 2
rem A 'call' of the archive's launcher would change percent signs and carets in the arguments.
set JANGADA_ARGUMENTS=%*
if "%_command%"=="lab" goto lab
"%_java%" %_options% -jar "%_jar%" %*
exit /b %errorlevel%

:lab
set "_jar=%_root%testing\testkit\target\jangada-testkit-%_version%.jar;%_jar%"
set "_jar=%_root%testing\labs\target\jangada-labs-%_version%.jar;%_jar%"
"%_java%" %_options% -cp "%_jar%" io.jangada.labs.command.LabCommand %*
exit /b %errorlevel%

rem Outside a subroutine, the path of this file is wrong if the caller has quoted its name and PATH has its folder.
:locate
set "_root=%~dp0"
