package io.nyala.it.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.it.TestSandbox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Beeline with the command lines that Oozie and Airflow give it. */
@ExtendWith(TestSandbox.class)
@Tag("ci")
class WorkflowToolsTest {
  @TempDir Path directory;

  /**
   * The options are those of Oozie's {@code Hive2Main}, except {@code -a delegationToken}, because
   * the sandbox issues no tokens. {@code ClientPortsTest} logs in with a token.
   */
  @Test
  void runsTheHive2ActionOfOozie() throws IOException, InterruptedException {
    String output =
        runScript(
            "select concat(current_user(), ' on ', '${day}');",
            "-n etl -p DUMMY -d org.apache.hive.jdbc.HiveDriver --hivevar day=2026-01-02"
                + " --hiveconf mapreduce.job.tags=oozie-1f0e --hiveconf oozie.job.id=0000001-W"
                + " --hiveconf oozie.action.id=0000001-W@hive2 --hiveconf oozie.child.mapreduce.job.tags=oozie-1f0e");

    assertThat(output).contains("| etl on 2026-01-02 ").doesNotContain("Error");
  }

  /** The options and the first line are those of {@code HiveCliHook.run_cli} in Airflow. */
  @Test
  void runsTheHiveOperatorOfAirflow() throws IOException, InterruptedException {
    String output =
        runScript(
            "USE tpch;\nselect concat('${hiveconf:airflow.ctx.dag_id} in ', current_database());\n",
            "-hiveconf airflow.ctx.dag_id=daily -hiveconf airflow.ctx.task_id=load"
                + " -hiveconf airflow.ctx.dag_run_id=scheduled__2026-01-02T00:00:00+00:00"
                + " -hiveconf airflow.ctx.dag_email= -hiveconf mapreduce.job.queuename=etl"
                + " -hiveconf mapred.job.queue.name=etl -hiveconf tez.queue.name=etl"
                + " -hiveconf mapreduce.job.priority=HIGH -hiveconf mapred.job.name=Airflow");

    assertThat(output).contains("| daily in tpch ").doesNotContain("Error");
  }

  private String runScript(String script, String options) throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of(options.split(" ")));
    arguments.add("-f");
    arguments.add(Files.writeString(directory.resolve("script.hql"), script).toString());
    try (BeelineProcess beeline =
        BeelineProcess.start(directory, "etl", arguments.toArray(String[]::new))) {
      return beeline.finish();
    }
  }
}
