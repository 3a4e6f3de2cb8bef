@echo off
rem The pleach command, with the Java runtime that came with it. PLEACH_OPTS passes options to the
rem JVM. The options are those of jvm.sh, which gives the reasons.
setlocal
set "PLEACH_ROOT=%~dp0.."
set "PLEACH_YOUNG=-XX:TieredStopAtLevel=1"
set "PLEACH_COLLECTOR=-XX:+UseSerialGC"
set "PLEACH_HEAP=-Xms32m"
set "PLEACH_GIVEN=. %PLEACH_OPTS% %JAVA_TOOL_OPTIONS% %JDK_JAVA_OPTIONS% %_JAVA_OPTIONS%"
set "PLEACH_GIVEN=%PLEACH_GIVEN:"=%"
set "PLEACH_SIGNED="
for %%j in ("%PLEACH_ROOT%\lib\bcprov-*.jar") do set "PLEACH_SIGNED=%%~fj"

setlocal EnableDelayedExpansion
for %%w in (@ -XX:VMOptionsFile -XX:Flags GC) do (
  if not "!PLEACH_GIVEN:%%w=!" == "!PLEACH_GIVEN!" set "PLEACH_COLLECTOR="
)
for %%w in (@ -XX:VMOptionsFile -XX:Flags -Xmn -Xms -Xmx HeapSize NewSize RAM) do (
  if not "!PLEACH_GIVEN:%%w=!" == "!PLEACH_GIVEN!" set "PLEACH_HEAP="
)
rem Delayed expansion would take exclamation marks out of the arguments.
endlocal & set "PLEACH_YOUNG=%PLEACH_YOUNG% %PLEACH_COLLECTOR% %PLEACH_HEAP%"
for %%c in (demo import replay simulate verify) do if "%~1" == "%%c" set "PLEACH_YOUNG="

"%PLEACH_ROOT%\runtime\bin\java.exe" "-Xbootclasspath/a:%PLEACH_SIGNED%" %PLEACH_YOUNG% %PLEACH_OPTS% -jar "%PLEACH_ROOT%\lib\pleach-node.jar" %*
exit /b %ERRORLEVEL%
