enr_SOURCES += \
    runtime/enr/cli/cli.c runtime/enr/cli/cli.h \
    runtime/enr/cli/cmd_route.c \
    runtime/enr/cli/commands.c runtime/enr/cli/commands.def runtime/enr/cli/commands.h \
    runtime/enr/cli/options.c runtime/enr/cli/options.h \
    runtime/enr/cli/json_writer.c runtime/enr/cli/json_writer.h \
    runtime/enr/cli/user_module.c \
    runtime/enr/main.c
if NODE
enr_SOURCES += \
    runtime/enr/cli/access.c runtime/enr/cli/access.h \
    runtime/enr/cli/apply.c runtime/enr/cli/apply.h \
    runtime/enr/cli/apply_inner.h \
    runtime/enr/cli/apply_models.c \
    runtime/enr/cli/apply_spirits.c \
    runtime/enr/cli/cmd_audit.c \
    runtime/enr/cli/cmd_backup.c \
    runtime/enr/cli/cmd_balance.c \
    runtime/enr/cli/cmd_doctor.c \
    runtime/enr/cli/cmd_file.c \
    runtime/enr/cli/file.c runtime/enr/cli/file.h \
    runtime/enr/cli/file_import.h runtime/enr/cli/file_ollama.c runtime/enr/cli/file_url.c \
    runtime/enr/cli/model_files.c runtime/enr/cli/model_files.h runtime/enr/cli/model_fit.c \
    runtime/enr/cli/progress.c runtime/enr/cli/progress.h \
    runtime/enr/cli/qr.c runtime/enr/cli/qr.h \
    runtime/enr/cli/cmd_job.c \
    runtime/enr/cli/cmd_fleet.c \
    runtime/enr/cli/cmd_key.c \
    runtime/enr/cli/cmd_service.c \
    runtime/enr/cli/cmd_node.c \
    runtime/enr/cli/cmd_pay.c \
    runtime/enr/cli/payment.c \
    runtime/enr/cli/cmd_recover.c \
    runtime/enr/cli/recovery_report.c runtime/enr/cli/recovery_report.h \
    runtime/enr/cli/cmd_status.c \
    runtime/enr/cli/cmd_trade.c \
    runtime/enr/cli/cmd_wait.c \
    runtime/enr/cli/cmd_identity.c \
    runtime/enr/cli/cmd_revoke.c \
    runtime/enr/cli/cmd_access.c runtime/enr/cli/cmd_config.c runtime/enr/cli/cmd_vote.c \
    runtime/enr/cli/checksums.c runtime/enr/cli/checksums.h \
    runtime/enr/cli/copy.c runtime/enr/cli/copy.h \
    runtime/enr/cli/engines.c \
    runtime/enr/cli/owner.c \
    runtime/enr/cli/request.c \
    runtime/enr/cli/table.c runtime/enr/cli/table.h \
    runtime/enr/cli/times.c \
    runtime/enr/cli/titles.c runtime/enr/cli/titles.h \
    runtime/enr/cli/cmd_init.c runtime/enr/cli/cmd_invite.c \
    runtime/enr/cli/autostart.c runtime/enr/cli/autostart.h \
    runtime/enr/cli/launchd.c runtime/enr/cli/systemd.c \
    runtime/enr/cli/gateway_report.c runtime/enr/cli/gateway_report.h \
    runtime/enr/cli/up_demo.c \
    runtime/enr/cli/up_crash_test.c \
    runtime/enr/cli/up_network.c \
    runtime/enr/cli/cmd_up.c runtime/enr/cli/cmd_up.h \
    runtime/enr/cli/node_commands.h
endif
if GATEWAY
enr_SOURCES += \
    runtime/enr/cli/chat.c runtime/enr/cli/chat.h runtime/enr/cli/chat_pull.c \
    runtime/enr/cli/cmd_run.c \
    runtime/enr/cli/cmd_memory.c runtime/enr/cli/memory.h runtime/enr/cli/memory_files.c \
    runtime/enr/cli/cmd_operator.c \
    runtime/enr/cli/kubernetes.c runtime/enr/cli/kubernetes.h \
    runtime/enr/cli/operator.h \
    runtime/enr/cli/operator_apply.c \
    runtime/enr/cli/operator_status.c \
    runtime/enr/cli/cmd_partner.c
endif
if SPIRITS
enr_SOURCES += \
    runtime/enr/cli/cmd_spirit.c \
    runtime/enr/cli/spirit.h \
    runtime/enr/cli/spirit_build.c \
    runtime/enr/cli/spirit_new.c \
    runtime/enr/cli/spirit_report.c \
    runtime/enr/cli/spirit_trial.c
endif
