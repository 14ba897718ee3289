@echo off
rem Runs Jangada on Windows: 'jangada --help'. Needs Java 25 or newer.
rem
rem   JANGADA_MEMORY      all memory of a server, such as 4g; default: half of the machine
rem   JANGADA_JAVA_OPTS   further Java options for servers and the commands that load data
setlocal EnableExtensions DisableDelayedExpansion
call :locate
set "_jar=%_home%\java\jangada-cli.jar"
if not exist "%_jar%" (
  >&2 echo jangada: Cannot read "%_jar%". Unpack the whole archive.
  exit /b 2
)
call "%_home%\libexec\java.cmd"
if errorlevel 1 exit /b 2
set "_command=%~1"
call "%_home%\libexec\options.cmd"
if errorlevel 1 exit /b 2
set JANGADA_ARGUMENTS=%*
"%_java%" %_options% -jar "%_jar%" %*
exit /b %errorlevel%

rem Outside a subroutine, the path of this file is wrong if the caller has quoted its name and PATH has its folder.
:locate
set "_home=%~dp0.."
